A hold can be posted up to and including its deadline, and the remainder is then released
rules: L-22, L-10
participants: Mia maker, Cy no role
balances: Mia 100
times: due = @1 d

when  | who    | action                                                                         | result
@1 h  | Mia    | pay.hold currency=EUR amount=60 releaser=Cy payee=Cy until=due -> hold deposit | ok; pay.held amount=60 payer=Mia
      | expect | balance Mia EUR free=40 held=60                                                |
due   | Cy     | pay.post hold=deposit amount=25                                                | ok; pay.posted amount=25
=     | Cy     | pay.post hold=deposit amount=36                                                | INSUFFICIENT_FUNDS left=35;
                 ... runs pay.holdExpires hold=deposit; pay.released amount=35 payer=Mia
      | expect | hold deposit absent                                                            |
      | expect | balance Mia EUR free=75 held=0                                                 |
+1 ns | Cy     | pay.post hold=deposit amount=1                                                 | NOT_FOUND
