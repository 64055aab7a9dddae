A maker that first requested the file after it committed, or is challenging it, does not default without a ruling
rules: A-11, F-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@1 h dueAt=@1 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr late | ok
+1 s  | Mia    | order.accept order=late licence=five                                             | ok
@1 h  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Max    | licence.take version=d1 quota=1 until=@100 d -> licn maxs                        | ok
+1 s  | Max    | file.request file=plan reason={licence licence=maxs} recipient=key(laptop) fee={currency=EUR amount=300} -> freq his | ok
+1 s  | Cy     | order.place maker=Max unitPrice=5000 acceptBy=@2 h dueAt=@2 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr challenged | ok
+1 s  | Max    | order.accept order=challenged licence=maxs                                       | ok
+1 s  | Max    | file.challenge request=his digest=digest(garbage)                                | ok
+3 d  | clock  | waits                                                                  | runs file.requestEnds request=mias;
                 ... runs file.requestEnds request=his; arbiter.drawn
+3 d  | clock  | waits                                                                  | runs file.requestEnds request=his; arbiter.appointed
@11 d | clock  | waits                                                                            | runs order.productionEnds order=late; order.disputed
@12 d | clock  | waits                                                                            | runs order.productionEnds order=challenged; order.disputed
