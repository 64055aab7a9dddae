A vote stops a registrar's fraudulent recovery before it takes effect
rules: I-7, G-5
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Mia maker

when  | who    | action                                                                          | result
@1 d  | Reg    | participant.recover participant=Mia key=key(thief) proof=possession(participant, thief, Mia) | ok
@2 d  | Reg2   | proposal.open action={recovery.stop participant=Mia} closesAt=@3 d -> prop stop | ok
=     | Cert   | proposal.vote proposal=stop approves=yes                                        | ok
=     | Cert2  | proposal.vote proposal=stop approves=yes                                        | ok; proposal.passed executesAt=@2 d 1 ns
+1 ns | clock  | waits                                                                           | runs proposal.executes proposal=stop;
                 ... participant.recoveryStopped participant=Mia
# No new recovery can start for thirty days, and the proposed key cannot be reused.
@20 d | Reg    | participant.recover participant=Mia key=key(other) proof=possession(participant, other, Mia) | COOLDOWN
+30 d | Reg    | participant.recover participant=Mia key=key(thief) proof=possession(participant, thief, Mia) | KEY_USED
      | expect | participant Mia key=key(Mia) recovery=none                                      |
