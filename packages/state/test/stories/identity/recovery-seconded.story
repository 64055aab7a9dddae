A thief objects with the stolen key, and two registrars together restore the account to its owner
rules: I-7, I-9
participants: Reg registrar, Reg2 registrar, Mia maker, Otto maker

when  | who    | action                                                                     | result
+1 s  | Mia    | delegation.offer to=Otto ops=[lot.lose] limits=[] until=+80 d -> dlgt loot | ok
@1 d  | Reg    | participant.recover participant=Mia key=key(newer) proof=possession(participant, newer, Mia) | ok
@2 d  | Mia    | participant.object to=recovery                                             | ok
@3 d  | Reg2   | participant.recoverSecond participant=Mia key=key(newer)                   | ok
@17 d | clock  | waits                                                                      | runs participant.recoveryDue participant=Mia;
                 ... delegation.revoked delegation=loot; participant.recovered key=key(newer)
      | expect | participant Mia key=key(newer) previousKey=none recovery=none              |
      | expect | delegation {from=Mia to=Otto} absent                                       |
+1 ns | Mia    | participant.object to=recovery                                             | UNKNOWN_SENDER
