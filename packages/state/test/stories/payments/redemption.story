An issuer must lock a redemption within five days, or the money is returned
rules: L-22, L-10, BK-3, BK-4, BK-5
participants: Iss issuer, Att attestor, Mia maker
balances: Mia 1000

when  | who    | action                                                                   | result
@1 d  | Mia    | pay.redeem currency=EUR amount=300 payout=digest(account) -> hold first  | ok; pay.redeeming holder=Mia amount=300 until=@6 d
+1 ns | Mia    | pay.redeem currency=EUR amount=200 payout=digest(account) -> hold second | ok
      | expect | balance Mia EUR free=500 held=500                                        |
+1 s  | Mia    | pay.void hold=first                                                      | HOLD_OWNED
# The first redemption is locked in its last nanosecond, so its timer never runs.
@6 d  | Iss    | currency.lock hold=first lock=digest(one)                                | ok; currency.locked amount=300 holder=Mia
+1 ns | clock  | waits                                                                    | runs pay.redemptionExpires hold=second;
                 ... pay.redemptionExpired amount=200 holder=Mia
+1 ns | Iss    | currency.lock hold=second lock=digest(two)                               | NOT_FOUND
+9 d  | Iss    | currency.honour hold=first                                               | ok; currency.honoured amount=300 holder=Mia
+1 s  | Mia    | pay.redeem currency=EUR amount=100 payout=digest(closed) -> hold third   | ok
+1 s  | Iss    | currency.lock hold=third lock=digest(three)                              | ok
+1 d  | Iss    | currency.refund hold=third lock=digest(three)                            | ok; currency.refunded amount=100 holder=Mia
      | expect | balance Mia EUR free=700 held=0                                          |
      | expect | currency EUR supply=700                                                  |
