A thief with the signing key sets a recovery key, and the previous key objects in its last nanosecond
rules: I-6
participants: Mia maker, Cy no role

when  | who                | action                                                                            | result
@1 d  | Mia                | participant.rotate key=key(thief) proof=possession(participant, thief, Mia)       | ok
=     | Mia with key thief | participant.setRecoveryKey key=key(safe) proof=possession(participant, safe, Mia) | POSSESSION_UNPROVEN
+1 h  | Mia with key thief | participant.setRecoveryKey key=key(safe) proof=possession(participant, safe, Mia, recovery) | ok;
                             ... participant.recoveryKeyPending due=@4 d 1 h
=     | Mia with key thief | participant.setRecoveryKey key=key(safer) proof=possession(participant, safer, Mia, recovery) | WRONG_STATUS
@4 d  | Mia                | participant.object to=recoveryKey                                                 | ok;
                             ... participant.objected to=recoveryKey; runs participant.previousKeyExpires participant=Mia
+1 ns | Mia                | participant.object to=recoveryKey                                                 | UNKNOWN_SENDER
@5 d  | clock              | waits                                                                             | nothing
      | expect             | participant Mia recoveryKey=none pendingRecoveryKey=none key=key(thief)           |
# Nobody can object to a second attempt.
+1 s  | Mia with key thief | participant.setRecoveryKey key=key(safer) proof=possession(participant, safer, Mia, recovery) | ok
@9 d  | clock              | waits                                                                             | runs participant.recoveryKeyActivates participant=Mia
      | expect             | participant Mia recoveryKey=key(safer) pendingRecoveryKey=none                    |
