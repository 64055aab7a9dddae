An issuer must lock a redemption within five days, or it defaults and the money is returned
rules: L-22, L-10, BK-3, BK-4, BK-5
participants: Iss issuer, Att attestor, Mia maker
balances: Mia 100

when  | who    | action                                                                  | result
@1 d  | Mia    | pay.redeem currency=EUR amount=30 payout=digest(account) -> hold first  | ok; pay.redeeming holder=Mia amount=30 until=@6 d
+1 ns | Mia    | pay.redeem currency=EUR amount=20 payout=digest(account) -> hold second | ok
      | expect | balance Mia EUR free=50 held=50                                         |
+1 s  | Mia    | pay.void hold=first                                                     | HOLD_OWNED
# The first redemption is locked in its last nanosecond, so its timer never runs.
@6 d  | Iss    | currency.lock hold=first lock=digest(one)                               | ok; currency.locked amount=30 holder=Mia
+1 ns | clock  | waits                                                                   | runs pay.redemptionExpires hold=second;
                 ... currency.issuerDefaulted amount=20 holder=Mia
+1 ns | Iss    | currency.lock hold=second lock=digest(two)                              | NOT_FOUND
+9 d  | Iss    | currency.honour hold=first                                              | ok; currency.honoured amount=30 holder=Mia
+1 s  | Mia    | pay.redeem currency=EUR amount=10 payout=digest(closed) -> hold third   | ok
+1 s  | Iss    | currency.lock hold=third lock=digest(three)                             | ok
+1 d  | Iss    | currency.refund hold=third lock=digest(three)                           | ok; currency.refunded amount=10 holder=Mia
      | expect | balance Mia EUR free=70 held=0                                          |
      | expect | currency EUR supply=70                                                  |
