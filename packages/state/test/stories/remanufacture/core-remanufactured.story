A bracket is sold against a core deposit, comes back, is remanufactured under licence, and is finally recycled
rules: RM-1, RM-2, RM-5, RM-6, RM-8
after: made-for-stock.story
times: last = @10 d

when | who    | action                                                                                      | result
+1 s | Mia    | unit.offer unit=b1 what=both to=Cy until=last coreCharge={currency=EUR amount=60 term=20 d} | ok
+1 s | Cy     | unit.accept unit=b1 what=both                                                               | TERMS_CHANGED
+1 s | Cy     | unit.accept unit=b1 what=both coreCharge={currency=EUR amount=60 term=20 d} -> core first   | ok; core.depositHeld amount=60
     | expect | balance Cy EUR free=940 held=60                                                             |
+1 s | Cy     | core.return deposit=first unit=b1                                                           | ok; unit.accepted to=Mia; core.returned; unit.offered what=custody
+1 s | Mia    | unit.accept unit=b1 what=custody                                                            | ok
     | and    | core.refund deposit=first                                                                   | core.depositEnded outcome=REFUNDED
     | expect | balance Cy EUR free=1000                                                                    |
+1 s | Ada    | licence.grantRemanufacture version=bracket grantee=Mia quota=1 period=30 d royalty=20 until=@90 d -> licn again | ok
+1 s | Mia    | unit.remanufacture unit=b1 licence=again instrument=gauge values=[{code=D1 value=106}] digest=digest(sheet)
                ... warranty={term=365 d arbiter=Arb}                                  | OUT_OF_SPECIFICATION
+1 s | Mia    | unit.remanufacture unit=b1 licence=again instrument=gauge values=[{code=D1 value=101}] digest=digest(sheet)
                ... warranty={term=365 d arbiter=Arb} | ok; design.royaltiesPaid; unit.remanufactured; warranty.started warrantor=Mia
     | expect | condition b1 label=remanufactured                                                           |
     | expect | balance Ada EUR free=220                                                                    |
# The batch consumed 15 mg for two brackets and one piece of scrap.
+1 s | Mia    | unit.offer unit=b1 what=both to=Sue until=last                                              | ok
+1 s | Sue    | unit.accept unit=b1 what=both                                                               | ok
+1 s | Sue    | unit.recycle unit=b1 yields=[{class=PA12 in=mg quantity=15}] digest=digest(ticket)          | YIELD_EXCEEDS_SHARE share=5
+1 s | Sue    | unit.recycle unit=b1 yields=[{class=PA12 in=mg quantity=5}] digest=digest(ticket) -> lot regrind | ok; unit.recycled; unit.retired how=recycled
     | expect | lot regrind left=5 recycledBps=10000 recycledFrom=b1                                        |
