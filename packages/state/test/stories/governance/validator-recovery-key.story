A validator key registers its offline recovery key once
rules: L-7
participants: Reg registrar, Reg2 registrar, Cert certifier

when | who                | action | result
@1 d | Reg                | validator.rotate key=key(validator of Reg) newKey=key(node2) proof=possession(validator, node2, Reg) | ok
+1 s | Reg                | validator.setRecoveryKey recoveryKey=key(offline) endorsement=endorsement(node2, offline) | NOT_PERMITTED
+1 s | Reg with key node2 | validator.setRecoveryKey recoveryKey=key(offline) endorsement=endorsement(node2, other) | POSSESSION_UNPROVEN
+1 s | Reg with key node2 | validator.setRecoveryKey recoveryKey=key(offline) endorsement=endorsement(node2, offline)
                            ... | ok; validator.recoveryKeySet key=key(node2) participant=Reg recoveryKey=key(offline)
+1 s | Reg with key node2 | validator.setRecoveryKey recoveryKey=key(other) endorsement=endorsement(node2, other) | DUPLICATE
