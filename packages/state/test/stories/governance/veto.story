Members veto a fund payment that the validators have passed
rules: G-3
participants: Reg registrar, Reg2 registrar, Cert certifier, Mia maker, Otto maker, Cy no role, Fund no role
balances: Fund 1000

when  | who    | action                                                    | result
@1 d  | Reg    | proposal.open action={fund.spend currency=EUR to=Cy amount=400 digest=digest(why)} closesAt=+1 d -> prop gift
                 ... | ok
=     | Reg2   | proposal.vote proposal=gift approves=yes                  | ok
=     | Cert   | proposal.vote proposal=gift approves=yes                  | ok; proposal.passed executesAt=@4 d
+1 s  | Mia    | proposal.memberVote proposal=gift approves=yes            | ok; proposal.memberVoted by=Mia
+1 s  | Mia    | proposal.memberVote proposal=gift approves=no             | DUPLICATE
+1 s  | Otto   | proposal.memberVote proposal=gift approves=no             | ok
@4 d  | Cy     | proposal.memberVote proposal=gift approves=no             | ok; runs proposal.executes proposal=gift; proposal.vetoed
      | expect | proposal gift status=VETOED membersFor=1 membersAgainst=2 |
      | expect | balance Fund EUR free=1000                                |
+1 ns | Reg    | proposal.open action={fund.spend currency=EUR to=Cy amount=300 digest=digest(why)} closesAt=+1 d -> prop less
                 ... | ok
=     | Reg2   | proposal.vote proposal=less approves=yes                  | ok
=     | Cert   | proposal.vote proposal=less approves=yes                  | ok
# A tie does not veto the proposal.
+1 s  | Mia    | proposal.memberVote proposal=less approves=yes            | ok
=     | Otto   | proposal.memberVote proposal=less approves=no             | ok
+3 d  | clock  | waits                                                     | runs proposal.executes proposal=less;
                 ... fund.spent amount=300 to=Cy
      | expect | balance Cy EUR free=300                                   |
