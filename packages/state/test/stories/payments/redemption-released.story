A vote refunds a redemption that its issuer has locked and abandoned
rules: BK-6, G-5
participants: Reg registrar, Reg2 registrar, Cert certifier, Iss issuer, Mia maker
balances: Mia 1000

when  | who    | action                                                                          | result
@1 h  | Mia    | pay.redeem currency=EUR amount=300 payout=digest(account) -> hold way           | ok
@1 d  | Iss    | currency.lock hold=way lock=digest(one)                                         | ok
@6 d  | Reg    | proposal.open action={redemption.release hold=way} closesAt=@7 d                | LOCK_TOO_RECENT
+1 ns | Reg    | proposal.open action={redemption.release hold=way} closesAt=@7 d -> prop refund | ok
=     | Reg2   | proposal.vote proposal=refund approves=yes                                      | ok
=     | Cert   | proposal.vote proposal=refund approves=yes                                      | ok; proposal.passed
+1 d  | clock  | waits                                                                           | runs proposal.executes proposal=refund;
                 ... currency.refunded amount=300 holder=Mia
+1 s  | Iss    | currency.honour hold=way                                                        | NOT_FOUND
      | expect | balance Mia EUR free=1000 held=0                                                |
