Votes change the arbiter roster and the fund's share, unless members veto them
rules: G-3, G-5
participants: Reg registrar, Reg2 registrar, Cert certifier, Arb arbiter, Backup arbiter, Mia arbiter, Cy no role

when | who    | action                                                                                     | result
+1 s | Reg    | proposal.open action={arbiter.add participant=Cy} closesAt=@1 d                            | ROLE_MISSING
+1 s | Reg    | proposal.open action={arbiter.add participant=Arb} closesAt=@1 d                           | DUPLICATE
+1 s | Reg    | proposal.open action={params.set parameter=fundBps value={number value=200}} closesAt=@1 d | PARAMETER_NOT_SETTABLE
@1 h | Reg    | proposal.open action={arbiter.add participant=Mia} closesAt=@1 d -> prop join              |
     | and    | proposal.open action={arbiter.remove participant=Backup} closesAt=@1 d -> prop leave       |
     | and    | proposal.open action={fundBps bps=200} closesAt=@1 d -> prop share                         | ok
=    | Reg2   | proposal.vote proposal=join approves=yes                                                   |
     | and    | proposal.vote proposal=leave approves=yes                                                  |
     | and    | proposal.vote proposal=share approves=yes                                                  | ok
=    | Cert   | proposal.vote proposal=join approves=yes                                                   | ok
+1 s | Cert   | proposal.vote proposal=leave approves=yes                                                  | ok
+1 s | Cert   | proposal.vote proposal=share approves=yes                                                  | ok;
                ... proposal.passed executesAt=@3 d 1 h 2 s
+1 s | Cy     | proposal.memberVote proposal=leave approves=no                                             | ok
=    | Backup | proposal.memberVote proposal=leave approves=no                                             | ok
@4 d | clock  | waits                                                                                      | runs proposal.executes proposal=join;
                ... arbiter.added participant=Mia; runs proposal.executes proposal=leave; proposal.vetoed;
                ... runs proposal.executes proposal=share; parameter.set
     | expect | parameter fundBps value=200                                                                |
