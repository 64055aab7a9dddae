A validator rotates its key without a vote, and the new key is dropped unless it is ready within a day
rules: G-4, L-19
participants: Reg registrar, Reg2 registrar, Cert certifier

when     | who    | action                                        | result
@1 d     | Reg    | validator.rotate key=key(validator of Cert) newKey=key(node2) proof=possession(validator, node2, Reg)
                    ... | NOT_YOURS
+1 s     | Reg    | validator.rotate key=key(validator of Reg) newKey=key(node2) proof=possession(validator, node2, Reg)
                    ... | ok; validator.admitted key=key(node2) replaces=key(validator of Reg)
+1 s     | Reg    | validator.rotate key=key(validator of Reg) newKey=key(node3) proof=possession(validator, node3, Reg)
                    ... | ALREADY_VALIDATOR
@2 d 1 s | clock  | waits                                         | runs validator.joiningEnds key=key(node2);
                    ... validator.dropped key=key(node2)
         | expect | validator key(node2) absent                   |
         | expect | validator key(validator of Reg) status=ACTIVE |
+1 s     | Reg    | validator.rotate key=key(validator of Reg) newKey=key(node2) proof=possession(validator, node2, Reg)
                    ... | KEY_USED
+1 s     | Reg    | validator.rotate key=key(validator of Reg) newKey=key(node4) proof=possession(validator, node4, Reg) | ok
+5 min   | Reg    | validator.ready key=key(node4)                | ok
         | clock  | epoch                                         |
+1 s     | clock  | waits                                         | nothing
         | expect | validator key(node4) status=ACTIVE            |
         | expect | validator key(validator of Reg) absent        |
