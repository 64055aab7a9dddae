An objection to a recovery requires a second registrar, and the recovery key can still stop it
rules: I-6, I-7
participants: Reg registrar, Reg2 registrar, Mia maker, Otto maker

when     | who               | action                                                               | result
@1 h     | Mia               | participant.setRecoveryKey key=key(safe) proof=possession(participant, safe, Mia, recovery) | ok;
                               ... participant.recoveryKeyPending due=@3 d 1 h
@3 d 1 h | clock             | waits
                               ... | runs participant.recoveryKeyActivates participant=Mia; participant.recoveryKeySet key=key(safe)
@4 d     | Reg               | participant.recover participant=Mia key=key(thief) proof=possession(participant, thief, Mia) | ok
# The objection comes in the last nanosecond. A cool-down replaces the recovery timer.
@11 d    | Mia               | participant.object to=recovery                                       | ok;
                               ... participant.objected to=recovery
         | expect            | participant Mia recovery={registrar=Reg objected=yes due=@41 d}      |
@12 d    | Reg               | participant.recoverSecond participant=Mia key=key(thief)             | NOT_INDEPENDENT
+1 s     | Reg2              | participant.recoverSecond participant=Mia key=key(other)             | KEY_MISMATCH
@13 d    | Reg2              | participant.recoverSecond participant=Mia key=key(thief)             | ok;
                               ... participant.recoverySeconded by=Reg2 due=@27 d
@14 d    | Mia               | participant.object to=recovery                                       | NOT_PERMITTED
@15 d    | Mia with key safe | participant.object to=recovery                                       | ok;
                               ... participant.recoveryStopped participant=Mia
         | expect            | participant Mia key=key(Mia) recovery=none recoveryBarredUntil=@45 d |
@45 d    | Reg               | participant.recover participant=Mia key=key(again) proof=possession(participant, again, Mia)
                               ... | COOLDOWN
+1 ns    | Reg               | participant.recover participant=Mia key=key(again) proof=possession(participant, again, Mia) | ok
