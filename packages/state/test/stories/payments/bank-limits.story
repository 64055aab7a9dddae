The attestor approves a bank credit above the daily limit, and the issuer sets the minimum withdrawal
rules: BK-3, BK-10
participants: Iss issuer, Att attestor, Mia maker

when | who    | action                                                                               | result
+1 s | Att    | currency.attest currency=EUR amount=900 until=@1 d digest=digest(bank) dailyLimit=50 | ok
+1 s | Iss    | currency.mint currency=EUR to=Mia amount=600 credit={id=digest(one)}                 | CREDIT_NOT_APPROVED
+1 s | Att    | currency.approve currency=EUR to=Mia amount=600 credit=digest(one)                   | ok; currency.approved to=Mia
+1 s | Iss    | currency.mint currency=EUR to=Mia amount=600 credit={id=digest(one)}                 | ok
+1 s | Iss    | currency.setMinimum currency=EUR amount=500                                          | ok; currency.minimumSet amount=500
+1 s | Mia    | pay.redeem currency=EUR amount=499 payout=digest(account)                            | WITHDRAWAL_TOO_SMALL
+1 s | Mia    | pay.redeem currency=EUR amount=500 payout=digest(account)                            | ok
     | expect | balance Mia EUR free=100 held=500                                                    |
