Only the winner of an RFQ receives the bonus, as much as was left when it last bid
rules: RW-7, RW-8
after: bracket-designed.story

# The bonus falls from 1,000 to zero in ten days.
when  | who                    | action                                                                      | result
@1 d  | Cy                     | rfq.publish agreement={version=d2 currency=EUR quantity=1 inspectionFee=0 lateMax=5 d lateBpsPerDay=0 lateCapBps=0
                                 ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                                 ... activation=buyer bond=600 arbiter=Arb arbiterFee=600 termsDigest=digest(terms)
                                 ... jurisdiction=DE market=EU} maxUnitPrice=6000 dueAt=due
                                 ... eligibility={standards=[] tags=[] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]}
                                 ... bidding={open tick=1} closesAt=@11 d chooseBy=@12 d bonus=1000 -> rfq one | ok
+1 s  | Max                    | rfq.bid rfq=one unitPrice=6000 dueAt=due qualifications=[]                  | ok
@4 d  | Mia                    | rfq.bid rfq=one unitPrice=5000 dueAt=due licence=ten qualifications=[] -> bid mias | ok
@11 d | clock                  | waits                                                                       | runs rfq.biddingEnds rfq=one
+1 s  | Cy                     | rfq.choose bid=mias -> ordr won                                             | ok; order.placed maker=Mia
      | expect                 | balance Max EUR free=2000 held=0                                            |
      | expect                 | balance Cy EUR free=23700 held=6300                                         |
+1 s  | Mia                    | job.open purpose={order order=won} machine=press lots=[{lot=white quantity=500000}] quantity=1
                                 ... settingsDigest=digest(own settings) dueBy=due -> job run           | ok
+1 s  | Mia with machine press | job.start job=run content=digest(stronger bracket)                          | ok
+1 s  | Mia                    | job.produce job=run units=[{serial=B1 fingerprints=[]}] scrap=0 consumed=[{lot=white quantity=500000}] -> unit b1 | ok
+1 s  | Mia                    | order.ship order=won                                                        | ok
+1 s  | Cy                     | unit.accept unit=b1 what=custody                                            | ok
+1 s  | Cy                     | order.confirm order=won                                                     | ok; order.bonusPaid maker=Mia amount=700
      | expect                 | balance Cy EUR free=24300 held=0                                            |
