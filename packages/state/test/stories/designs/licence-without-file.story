A maker that bid with a licence may still lack the file, so an arbiter decides, and a maker without an excuse loses its bond
rules: A-11, R-4
after: bracket-designed.story

when  | who    | action                                                                   | result
+1 s  | Ben    | licence.grant subject={version id=d2} grantee=Mia quota=1 scrap=0 tests=0 until=@300 d -> licn bare | ok
+1 s  | Cy     | rfq.publish agreement={version=d2 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... eligibility={standards=[] tags=[] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]}
                 ... maxUnitPrice=6000 dueAt=due bidding={sealed revealsBy=@11 d} closesAt=@10 d -> rfq ask | ok
+1 s  | Mia    | rfq.commit rfq=ask commitment=quote(Mia, ask, 5000, due) licence=bare qualifications=[] -> bid mias | ok
@10 d | clock  | waits                                                                    | runs rfq.biddingEnds rfq=ask
+1 s  | Mia    | rfq.reveal bid=mias unitPrice=5000 dueAt=due salt=digest(Mia) -> ordr one | ok
@40 d | clock  | waits                                                                    | runs order.productionEnds order=one; order.disputed by=none
+1 d  | Arb    | order.rule order=one ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=0 bondBps=10000} digest=digest(the file decrypts) | ok
+3 d  | clock  | waits                                                                    | runs order.rulingTakesEffect order=one; order.settled units=0 forfeited=900
      | expect | balance Mia EUR free=1000 held=0                                         |
      | expect | balance Cy EUR free=30900 held=0                                         |
      | expect | licence bare reserved=0 used=0                                            |
