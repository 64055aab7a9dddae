A certifier is voted in as a validator, runs its lane for one timestamp lifetime, and joins at the next epoch
rules: G-4, L-19
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Ada certifier, Mia maker

when                  | who    | action                                                                                | result
+1 s                  | Reg    | proposal.open action={validator.add participant=Mia key=key(miaNode)
                                 ... proof=possession(validator, miaNode, Mia)} closesAt=+1 d
                                 ... | ROLE_MISSING
+1 s                  | Reg    | proposal.open action={validator.add participant=Ada key=key(adaNode)
                                 ... proof=possession(validator, miaNode, Ada)} closesAt=+1 d
                                 ... | POSSESSION_UNPROVEN
@1 h                  | Reg    | proposal.open action={validator.add participant=Ada key=key(adaNode)
                                 ... proof=possession(validator, adaNode, Ada)} closesAt=+1 d
                                 ... -> prop join | ok
=                     | Reg2   | proposal.vote proposal=join approves=yes                                              | ok
=                     | Cert   | proposal.vote proposal=join approves=yes                                              | ok
+1 s                  | clock  | waits
                                 ... | runs proposal.executes proposal=join; validator.admitted key=key(adaNode) participant=Ada replaces=none
                      | expect | validator key(adaNode) status=JOINING runsSince=@1 h 1 s                              |
@1 h 5 min 1 s - 1 ns | Ada    | validator.ready key=key(adaNode)                                                      | NOT_YET_VALID
+1 ns                 | Ada    | validator.ready key=key(adaNode)                                                      | ok;
                                 ... validator.ready participant=Ada
+1 s                  | Ada    | proposal.open action={kind.withdraw operation=pay.transfer} closesAt=+1 d             | NOT_A_VALIDATOR
                      | clock  | epoch                                                                                 |
+1 s                  | Ada    | proposal.open action={kind.withdraw operation=pay.transfer} closesAt=+1 d -> prop own | ok
                      | expect | validator key(adaNode) status=ACTIVE                                                  |
# With five validators, the quorum is four.
+1 s                  | Reg    | proposal.open action={validator.remove participant=Cert2} closesAt=+1 h -> prop out   | ok
=                     | Reg2   | proposal.vote proposal=out approves=yes                                               | ok
=                     | Cert   | proposal.vote proposal=out approves=yes                                               | ok
                      | expect | proposal out status=OPEN                                                              |
+1 s                  | Ada    | proposal.vote proposal=out approves=yes                                               | ok; proposal.passed
+1 ns                 | clock  | waits
                                 ... | runs proposal.executes proposal=out; validator.leaving participant=Cert2
                      | clock  | epoch                                                                                 |
+1 s                  | Cert2  | proposal.vote proposal=own approves=yes                                               | NOT_A_VALIDATOR
                      | expect | validator key(validator of Cert2) absent                                              |
