A frozen account cannot pay, but it can receive money and its holds still work
rules: L-22
participants: Iss issuer, Mia maker, Cy no role
balances: Mia 100, Cy 100

when | who    | action                                                                           | result
+1 s | Mia    | pay.hold currency=EUR amount=50 releaser=Mia payee=Cy until=@9 d -> hold deposit | ok
+1 s | Cy     | pay.freeze currency=EUR account=Mia order=digest(court)                          | NOT_YOURS
+1 s | Iss    | pay.freeze currency=EUR account=Mia order=digest(court)                          | ok; pay.frozen account=Mia
+1 s | Mia    | pay.transfer to=Cy currency=EUR amount=1                                         | FROZEN
=    | Mia    | pay.post hold=deposit amount=50                                                  | ok
=    | Cy     | pay.transfer to=Mia currency=EUR amount=10                                       | ok
     | expect | balance Mia EUR free=60 held=0 frozen=digest(court)                              |
+1 s | Iss    | pay.unfreeze currency=EUR account=Mia                                            | ok
=    | Mia    | pay.transfer to=Cy currency=EUR amount=60                                        | ok
=    | Iss    | pay.unfreeze currency=EUR account=Mia                                            | NOT_FROZEN
