A proposal without enough votes is rejected when it closes, or as soon as it cannot pass
rules: G-1, G-2
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Mia maker

when  | who   | action                                    | result
@1 d  | Reg   | proposal.open action={role.grant participant=Mia role=standards} closesAt=@2 d -> prop quiet | ok
=     | Reg2  | proposal.vote proposal=quiet approves=yes | ok
@2 d  | clock | waits                                     | runs proposal.closes proposal=quiet; proposal.rejected
+1 ns | Cert  | proposal.vote proposal=quiet approves=yes | WRONG_STATUS
+1 s  | Reg   | proposal.open action={role.grant participant=Mia role=standards} closesAt=@5 d -> prop loud | ok
=     | Reg2  | proposal.vote proposal=loud approves=no   | ok
=     | Cert  | proposal.vote proposal=loud approves=no   | ok; proposal.rejected proposal=loud
=     | Cert2 | proposal.vote proposal=loud approves=yes  | WRONG_STATUS
@6 d  | clock | waits                                     | nothing
