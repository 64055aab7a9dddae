A buyer that owns the design and withholds the licence after the award loses the maker's dispute and pays the arbiter
rules: A-11, R-4
after: bracket-designed.story

when  | who    | action                                                                   | result
+1 s  | Cy     | pay.transfer to=Ben currency=EUR amount=10000                            | ok
+1 s  | Ben    | rfq.publish agreement={version=d2 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... eligibility={standards=[] tags=[] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]}
                 ... maxUnitPrice=6000 dueAt=due bidding={sealed revealsBy=@11 d} closesAt=@10 d -> rfq bait | ok
+1 s  | Max    | rfq.commit rfq=bait commitment=quote(Max, bait, 5000, due) qualifications=[] -> bid maxs | ok
@10 d | clock  | waits                                                                    | runs rfq.biddingEnds rfq=bait
+1 s  | Max    | rfq.reveal bid=maxs unitPrice=5000 dueAt=due salt=digest(Max) -> ordr one | ok; order.placed maker=Max
@40 d | clock  | waits                                                                    | runs order.periodEnds order=one; order.statusChanged status=OVERDUE
+1 s  | Max    | order.dispute order=one digest=digest(no licence)                        | ok; order.disputed by=Max
+1 d  | Arb    | order.rule order=one ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=10000 bondBps=0} digest=digest(no licence) received=[] tendered=[] | ok
+3 d  | clock  | waits                                                                    | runs order.periodEnds order=one; order.settled units=0 forfeited=0
      | expect | balance Max EUR free=2000 held=0                                         |
      | expect | balance Ben EUR free=9900 held=0                                         |
