When one of two validators is suspended, the other cannot pass proposals alone
rules: G-2, G-6
participants: Reg registrar, Cert certifier, Cy no role
validators: Reg, Cert

when | who    | action                                                            | result
@1 d | Reg    | proposal.open action={role.grant participant=Cy role=issuer} closesAt=@3 d -> prop one | ok
=    | Cert   | proposal.vote proposal=one approves=yes                           | ok; proposal.passed executesAt=@2 d
+1 s | Cy     | evidence.submit proof={votes votes=doubleVote(validator of Cert)} | ok; validator.suspended participant=Cert
@2 d | clock  | waits                                                             | runs proposal.executes proposal=one;
                ... proposal.reopened
@3 d | clock  | waits                                                             | runs proposal.closes proposal=one; proposal.rejected
     | expect | participant Cy roles=[]                                           |
