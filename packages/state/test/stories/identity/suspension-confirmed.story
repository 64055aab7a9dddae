A vote makes a registrar's suspension indefinite, and only another vote can end it
rules: I-5, G-5
participants: Reg registrar, Reg2 registrar, Cert certifier, Nova new

when  | who    | action                                                                                   | result
+1 s  | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(none, DE), Reg)
                 ... legalDigest=digest(Nova GmbH) country=DE -> acct Nova | ok
@1 d  | Reg    | participant.suspend participant=Nova                                                     | ok
+1 s  | Reg    | proposal.open action={participant.suspend participant=Nova} closesAt=+1 d -> prop stay   | ok
=     | Reg2   | proposal.vote proposal=stay approves=yes                                                 | ok
=     | Cert   | proposal.vote proposal=stay approves=yes                                                 | ok
+1 s  | Reg    | participant.reinstate participant=Nova
                 ... | runs proposal.executes proposal=stay; participant.suspended until=none; WRONG_STATUS
@40 d | clock  | waits                                                                                    | nothing
      | expect | participant Nova status=SUSPENDED suspendedUntil=none                                    |
+1 s  | Reg    | proposal.open action={participant.reinstate participant=Nova} closesAt=+1 d -> prop back | ok
=     | Reg2   | proposal.vote proposal=back approves=yes                                                 | ok
=     | Cert   | proposal.vote proposal=back approves=yes                                                 | ok
+1 ns | clock  | waits
                 ... | runs proposal.executes proposal=back; participant.reinstated participant=Nova
      | expect | participant Nova status=VERIFIED                                                         |
