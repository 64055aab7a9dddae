The customer of a dead unit disputes during the term, and a ruling refunds its charges and ends the term
rules: SC-13, SC-14, SC-15
after: made-for-stock.story

when  | who    | action                                     | result
+1 s  | Mia    | contract.offer unit=b1 customer=Cy currency=EUR usagePrice=0 periodPrice=100 minimum=100 cap=100
                 ... availabilityCredit=48 deposit=300 period=1 d periods=365 arbiter=Arb arbiterFee=20 termsDigest=digest(lease) acceptBy=@2 d -> ctrt lease | ok
@1 d  | Cy     | contract.accept contract=lease funds=350   | ok
@30 h | Cy     | contract.dispute contract=lease digest=digest(it never starts) | ok; contract.rulingRequested arbiter=Arb
@2 d  | clock  | waits                                      | runs contract.periodEnds; contract.billed number=1 paid=0 arrears=0
@50 h | Arb    | contract.rule contract=lease waiver=200 endsTerm=yes isReturned=no feeFrom=provider digest=digest(why) | ok; contract.statusChanged status=ENDED; contract.disputeEnded toProvider=0 refunded=200 fee=20 feeFrom=Mia
+1 h  | Cy     | contract.return contract=lease             | ok
+1 h  | Mia    | contract.acceptReturn contract=lease       | ok; contract.closed toProvider=0 refunded=450
      | expect | balance Cy EUR free=1000 held=0            |
