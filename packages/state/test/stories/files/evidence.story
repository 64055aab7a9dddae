Evidence of a double vote suspends the validator and removes its voting rights
rules: G-6, G-2
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Cy no role

when  | who    | action                                                                                 | result
@1 d  | Reg    | proposal.open action={kind.withdraw operation=pay.transfer} closesAt=@2 d -> prop stop | ok
=     | Cert   | proposal.vote proposal=stop approves=yes                                               | ok
+1 s  | Cy     | evidence.submit proof={votes votes=doubleVote(validator of Cert)}                      | ok;
                 ... validator.suspended key=key(validator of Cert) participant=Cert offence=doubleVote
+1 s  | Cy     | evidence.submit proof={votes votes=doubleVote(validator of Cert)}                      | DUPLICATE
      | expect | validator key(validator of Cert) status=SUSPENDED                                      |
+1 s  | Cert   | proposal.vote proposal=stop approves=no                                                | NOT_A_VALIDATOR
# Cert's earlier vote no longer counts.
+1 s  | Reg2   | proposal.vote proposal=stop approves=yes                                               | ok
      | expect | proposal stop status=OPEN                                                              |
+1 s  | Cert2  | proposal.vote proposal=stop approves=yes                                               | ok; proposal.passed
+1 ns | clock  | waits
                 ... | runs proposal.executes proposal=stop; kind.withdrawn
