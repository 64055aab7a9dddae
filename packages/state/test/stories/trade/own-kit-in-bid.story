A kit's author whose fee is too high for an RFQ bids without the kit, and still uses its own settings
rules: R-3, J-1
after: bracket-designed.story

when  | who  | action                                                                   | result
+1 s  | Otto | kit.reprice kit=quick fee=4000                                           | ok
+1 s  | Ben  | licence.grant subject={version id=d2} grantee=Otto quota=1 scrap=0 tests=0 until=@300 d -> licn again | ok
+1 s  | Cy   | pay.transfer to=Otto currency=EUR amount=1000                            | ok
+1 s  | Cy   | rfq.publish agreement={version=d2 quantity=1
               ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
               ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
               ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
               ... eligibility={standards=[] tags=[] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]}
               ... maxUnitPrice=6000 dueAt=due bidding={sealed revealsBy=@11 d} closesAt=@10 d -> rfq ask | ok
+1 s  | Otto | rfq.commit rfq=ask commitment=quote(Otto, ask, 5000, due) kit=quick licence=again qualifications=[] | KIT_FEE_TOO_HIGH
+1 s  | Otto | rfq.commit rfq=ask commitment=quote(Otto, ask, 5000, due) licence=again qualifications=[] -> bid ottos | ok
@10 d | clock | waits                                                                   | runs rfq.biddingEnds rfq=ask
+1 s  | Otto | rfq.reveal bid=ottos unitPrice=5000 dueAt=due salt=digest(Otto) -> ordr won | ok
+1 s  | Otto | job.open purpose={order order=won} machine=jet lots=[] quantity=1 settingsDigest=digest(settings) dueBy=due | ok
