A vote pauses a currency, which blocks payments but not existing holds, and another vote resumes it
rules: G-5, L-22
participants: Reg registrar, Reg2 registrar, Cert certifier, Iss issuer, Mia maker, Cy no role
balances: Mia 100

when  | who    | action                                                                           | result
@1 h  | Mia    | pay.hold currency=EUR amount=30 releaser=Mia payee=Cy until=@9 d -> hold deposit | ok
@1 d  | Reg    | proposal.open action={currency.pause currency=EUR} closesAt=@2 d -> prop stop    | ok
=     | Reg2   | proposal.vote proposal=stop approves=yes                                         | ok
=     | Cert   | proposal.vote proposal=stop approves=yes                                         | ok; proposal.passed executesAt=@2 d
@2 d  | Mia    | pay.transfer to=Cy currency=EUR amount=1                                         | ok;
                 ... runs proposal.executes proposal=stop; currency.paused currency=EUR
+1 ns | Mia    | pay.transfer to=Cy currency=EUR amount=1                                         | CURRENCY_PAUSED
=     | Mia    | pay.redeem currency=EUR amount=1 payout=digest(account)                          | CURRENCY_PAUSED
=     | Iss    | currency.mint currency=EUR to=Mia amount=1                                       | CURRENCY_PAUSED
=     | Mia    | pay.post hold=deposit amount=30                                                  | ok; pay.posted payee=Cy amount=30
+1 s  | Reg    | proposal.open action={currency.resume currency=EUR} closesAt=@3 d -> prop go     | ok
=     | Reg2   | proposal.vote proposal=go approves=yes                                           | ok
=     | Cert   | proposal.vote proposal=go approves=yes                                           | ok
+1 d  | clock  | waits                                                                            | runs proposal.executes proposal=go;
                 ... currency.resumed
+1 ns | Cy     | pay.transfer to=Mia currency=EUR amount=31                                       | ok
      | expect | balance Mia EUR free=100 held=0                                                  |
