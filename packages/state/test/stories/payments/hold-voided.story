The releaser or payee can void a hold at any time, but the payer must wait until it expires
rules: L-22
participants: Mia maker, Cy no role, Otto maker
balances: Mia 100
times: due = @1 d

when  | who    | action                                                                           | result
+1 s  | Mia    | pay.hold currency=EUR amount=60 releaser=Cy payee=Otto until=due -> hold deposit | ok
=     | Mia    | pay.hold currency=EUR amount=41 releaser=Cy payee=Otto until=due                 | INSUFFICIENT_FUNDS
=     | Mia    | pay.hold currency=EUR amount=40 releaser=Cy payee=Otto until=due -> hold second  | ok
+1 s  | Otto   | pay.post hold=deposit amount=1                                                   | NOT_RELEASER
+1 s  | Otto   | pay.void hold=second                                                             | ok; pay.released amount=40 payer=Mia
due   | Mia    | pay.void hold=deposit                                                            | HOLD_NOT_DUE;
                 ... runs pay.holdExpires hold=deposit; pay.released amount=60
      | expect | balance Mia EUR free=100 held=0                                                  |
+1 ns | Cy     | pay.void hold=deposit                                                            | NOT_FOUND
