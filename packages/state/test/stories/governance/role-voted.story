A majority grants a role after one day, and votes can be changed until then
rules: G-1, G-2, G-5, I-3
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Mia maker

when  | who    | action                                                               | result
@1 d  | Reg    | proposal.open action={role.grant participant=Mia role=standards} closesAt=@2 d -> prop one | ok
=     | Reg2   | proposal.vote proposal=one approves=yes                              | ok
=     | Cert   | proposal.vote proposal=one approves=yes                              | ok; proposal.passed executesAt=@2 d
# One of the three voters changes its vote in the last nanosecond.
@2 d  | Cert   | proposal.vote proposal=one approves=no                               | ok; runs proposal.executes proposal=one;
                 ... proposal.failed code=NOT_ENOUGH_VOTES
      | expect | participant Mia roles=[{role=maker}]                                 |
+1 s  | Reg    | proposal.open action={role.grant participant=Mia role=standards} closesAt=@3 d -> prop two | ok
=     | Reg2   | proposal.vote proposal=two approves=yes                              | ok
=     | Cert2  | proposal.vote proposal=two approves=yes                              | ok
+1 d  | Mia    | standard.publish code=MIA version=1 digest=digest(m) auditMaxAge=9 d | ROLE_MISSING; runs proposal.executes proposal=two;
                 ... participant.granted role=standards
+1 ns | Mia    | standard.publish code=MIA version=1 digest=digest(m) auditMaxAge=9 d | ok
