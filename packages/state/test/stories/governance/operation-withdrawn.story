A quorum withdraws an operation immediately and restores it, but cannot withdraw an exit operation
rules: G-5, L-18
participants: Reg registrar, Reg2 registrar, Cert certifier, Mia maker, Cy no role
balances: Mia 100

when  | who  | action                                                                                 | result
+1 s  | Reg  | proposal.open action={kind.withdraw operation=pay.void} closesAt=+1 d                  | NOT_WITHDRAWABLE
@1 d  | Reg  | proposal.open action={kind.withdraw operation=pay.transfer} closesAt=+1 d -> prop stop | ok
=     | Reg2 | proposal.vote proposal=stop approves=yes                                               | ok
=     | Cert | proposal.vote proposal=stop approves=yes                                               | ok;
               ... proposal.passed executesAt=@1 d 1 ns
+1 ns | Mia  | pay.transfer to=Cy currency=EUR amount=1                                               | ok;
               ... runs proposal.executes proposal=stop; kind.withdrawn operation=pay.transfer
+1 ns | Mia  | pay.transfer to=Cy currency=EUR amount=1                                               | KIND_WITHDRAWN
=     | Mia  | pay.hold currency=EUR amount=1 releaser=Cy payee=Cy until=+1 h -> hold way             | ok
=     | Cy   | pay.post hold=way amount=1                                                             | ok
+1 s  | Reg  | proposal.open action={kind.restore operation=pay.transfer} closesAt=+1 d -> prop go    | ok
=     | Reg2 | proposal.vote proposal=go approves=yes                                                 | ok
=     | Cert | proposal.vote proposal=go approves=yes                                                 | ok
+2 ns | Mia  | pay.transfer to=Cy currency=EUR amount=1                                               | runs proposal.executes proposal=go;
               ... kind.restored operation=pay.transfer; ok
