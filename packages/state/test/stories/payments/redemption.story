An issuer must honour a redemption within five days, or it defaults and the money is returned
rules: L-22, L-10
participants: Iss issuer, Att attestor, Mia maker
balances: Mia 100

when  | who    | action                                                                  | result
@1 d  | Mia    | pay.redeem currency=EUR amount=30 payout=digest(account) -> hold first  | ok; pay.redeeming holder=Mia amount=30 until=@6 d
+1 ns | Mia    | pay.redeem currency=EUR amount=20 payout=digest(account) -> hold second | ok
      | expect | balance Mia EUR free=50 held=50                                         |
+1 s  | Mia    | pay.void hold=first                                                     | HOLD_OWNED
# The first redemption is honoured in its last nanosecond, so its timer never runs.
@6 d  | Iss    | currency.honour hold=first                                              | ok; currency.honoured amount=30 holder=Mia
      | expect | currency EUR supply=70                                                  |
+1 ns | clock  | waits                                                                   | runs pay.redemptionExpires hold=second;
                 ... currency.issuerDefaulted amount=20 holder=Mia
+1 ns | Iss    | currency.honour hold=second                                             | NOT_FOUND
      | expect | balance Mia EUR free=70 held=0                                          |
      | expect | currency EUR supply=70                                                  |
