A kit published after a bid or a firm offer does not bind the resulting order, but it binds later orders
rules: J-1, R-4, A-1
after: bracket-designed.story

when  | who                   | action                                                                   | result
+1 s  | Cy                    | rfq.publish agreement={version=d2 quantity=1
                                ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                                ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                                ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                                ... eligibility={standards=[] tags=[] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]}
                                ... maxUnitPrice=6000 dueAt=due bidding={sealed revealsBy=@11 d} closesAt=@10 d -> rfq ask | ok
+1 s  | Mia                   | rfq.commit rfq=ask commitment=quote(Mia, ask, 5000, due) licence=ten qualifications=[] -> bid mias | ok
+1 s  | Cy                    | pay.transfer to=Mia currency=EUR amount=1000                             | ok
+1 s  | Mia                   | offer.publish licence=ten machineModel="Jet 5" region="" unitPrice=5000 leadTime=30 d quantity=1 firm=yes until=due agreement={version=d2
                                ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                                ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                                ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                                ... -> offr firm | ok

# Otto publishes the settings on which Mia based both prices.
+1 s  | Ben                   | licence.grant subject={version id=d2} grantee=Otto quota=0 scrap=0 tests=1 until=@300 d -> licn again | ok
=     | Sue                   | lot.register class=PA12 unit=mg quantity=500000 producedAt=@0 s digest=digest(sheet) -> lot blackStock | ok
=     | Sue                   | shipment.despatch reference=P-3 receiver=Otto ssccs=[] until=@9 d items=[{lot lot=blackStock quantity=500000}] -> ship blackShipment, lot black | ok
=     | Otto                  | shipment.receive shipment=blackShipment differences=[]                                     | ok
+1 s  | Otto                  | job.open purpose={test version=d2 licence=again} machine=jet lots=[{lot=black quantity=500000}] quantity=1
                                ... settingsDigest=digest(finer) dueBy=due -> job second | ok
+1 s  | Otto with machine jet | job.start job=second content=digest(stronger bracket)                    | ok
+1 s  | Otto                  | job.produce job=second units=[{serial=T2 fingerprints=[]}] scrap=0 consumed=[{lot=black quantity=500000}] -> unit t2 | ok
+1 s  | Otto                  | job.inspect unit=t2 instrument=rule values=[{code=D1 value=10010}] digest=digest(report) | ok
+1 s  | Otto                  | job.close job=second                                                     | ok
+1 s  | Otto                  | kit.publish job=second reportDigest=digest(report) fee=4000              | ok

@10 d | clock                 | waits                                                                    | runs rfq.biddingEnds rfq=ask
+1 s  | Mia                   | rfq.reveal bid=mias unitPrice=5000 dueAt=due salt=digest(Mia) -> ordr won | ok
+1 s  | Mia                   | job.open purpose={order order=won} machine=press lots=[] quantity=1 settingsDigest=digest(settings) dueBy=due | KIT_MISMATCH
+1 s  | Mia                   | job.open purpose={order order=won} machine=press lots=[] quantity=1 settingsDigest=digest(finer) dueBy=due | ok
+1 s  | Cy                    | offer.take offer=firm quantity=1 -> ordr taken                                | ok
+1 s  | Mia                   | job.open purpose={order order=taken} machine=press lots=[] quantity=1 settingsDigest=digest(finer) dueBy=due | ok
+1 s  | Cy                    | order.place maker=Mia unitPrice=5000 acceptBy=due dueAt=due agreement={version=d2 quantity=1
                                ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                                ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                                ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                                ... -> ordr later | ok
+1 s  | Mia                   | order.accept order=later licence=ten                                     | ok
+1 s  | Mia                   | job.open purpose={order order=later} machine=press lots=[] quantity=1 settingsDigest=digest(finer) dueBy=due | KIT_MISMATCH
