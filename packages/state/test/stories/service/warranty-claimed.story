Claims under a repair warranty are honoured, arbitrated and left unanswered
rules: RM-3, RM-12, RM-13, RM-14, RM-15
after: made-for-stock.story

when  | who    | action                                                                              | result
+1 s  | Mia    | unit.refurbish unit=b1 work=reconditioned digest=digest(work)
                 ... warranty={term=90 d arbiter=Arb fee={currency=EUR amount=10}} | ok; unit.refurbished; warranty.started number=1
+1 s  | Mia    | unit.offer unit=b1 what=both to=Cy until=@10 d                                      | ok
+1 s  | Cy     | unit.accept unit=b1 what=both                                                       | ok
+1 s  | Cy     | warranty.claim unit=b1 warranty=1 digest=digest(a crack) -> wclm crack              | ok; warranty.claimed warrantor=Mia
+1 s  | Mia    | warranty.answer claim=crack remedy=refund refund={currency=EUR amount=30} digest=digest(sorry) | ok; pay.transferred amount=30
+1 s  | Cy     | warranty.close claim=crack                                                          | ok; warranty.claimEnded outcome=HONOURED
+1 s  | Cy     | warranty.claim unit=b1 warranty=1 digest=digest(a dent) -> wclm dent                | ok
+1 s  | Mia    | warranty.answer claim=dent remedy=none digest=digest(misuse)                        | ok
+1 s  | Cy     | warranty.dispute claim=dent                                                         | ok; warranty.disputed arbiter=Arb
+1 s  | Arb    | warranty.rule claim=dent upheld=no digest=digest(ruling)                            | ok; warranty.claimEnded outcome=REJECTED
      | expect | balance Cy EUR free=1020                                                            |
@1 d  | Cy     | warranty.claim unit=b1 warranty=1 digest=digest(rust) -> wclm rust                  | ok
@15 d | clock  | waits                                                                               | runs warranty.claimEnds claim=rust; warranty.claimEnded outcome=UNHONOURED
      | expect | unhonoured Mia value=1                                                              |
