The owner vetoes a recovery that two registrars have agreed on, in its last nanosecond
rules: I-7
participants: Reg registrar, Reg2 registrar, Mia maker

when  | who    | action                                                               | result
@1 d  | Reg    | participant.recover participant=Mia key=key(thief) proof=possession(participant, thief, Mia) | ok
@2 d  | Reg    | participant.recoverSecond participant=Mia key=key(thief)             | NOT_INDEPENDENT
+1 s  | Reg2   | participant.recoverSecond participant=Mia key=key(other)             | KEY_MISMATCH
@3 d  | Reg2   | participant.recoverSecond participant=Mia key=key(thief)             | ok;
                 ... participant.recoverySeconded by=Reg2 due=@10 d
@10 d | Mia    | participant.object to=recovery                                       | ok;
                 ... participant.objected to=recovery; participant.recoveryStopped participant=Mia
      | expect | participant Mia key=key(Mia) recovery=none recoveryBarredUntil=@40 d |
@40 d | Reg    | participant.recover participant=Mia key=key(again) proof=possession(participant, again, Mia)
                 ... | COOLDOWN
+1 ns | Reg    | participant.recover participant=Mia key=key(again) proof=possession(participant, again, Mia) | ok
