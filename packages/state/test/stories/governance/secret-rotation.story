Only a validator key announces a new ledger secret
rules: L-59
participants: Reg registrar, Reg2 registrar, Cert certifier

when | who                | action | result
@1 d | Reg                | validator.rotate key=key(validator of Reg) newKey=key(node2) proof=possession(validator, node2, Reg) | ok
+1 s | Reg                | validator.setNextSecret digest=laterSecret(0) | NOT_PERMITTED
+1 s | Reg with key node2 | validator.setNextSecret digest=laterSecret(0)
                            ... | ok; validator.nextSecretSet key=key(node2) participant=Reg digest=laterSecret(0)
