A maker defaults without a dispute if it had the file when it accepted, opened a job, or is affiliated with the design's owner
rules: A-11, A-10
after: file-attached.story

when  | who    | action                                                                   | result
+1 s  | Mia    | machine.register type=fabricator model="Jet 5" serial=M1 site="" region="" tags=[] key=key(press)
                 ... proof=possession(machine, press, Mia) -> mach press | ok
+1 s  | Ben    | file.register size=5000 mediaType=model/3mf digest=digest(locked) encryption={plainDigest=digest(stronger bracket) threshold=2
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... -> file part | ok
+1 s  | Ben    | file.attach file=part subject={version id=d2} role=content               | ok
# Mia cannot escape by ending the licence or by requesting the file again.
+1 s  | Ben    | licence.grant subject={version id=d2} grantee=Mia quota=2 scrap=0 tests=0 until=@300 d -> licn bare | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d2 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr started | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@31 d agreement={version=d2 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr keyed | ok
+1 s  | Mia    | order.accept order=started licence=bare                                  | ok
+1 s  | Mia    | file.request file=part reason={licence licence=bare} recipient=key(laptop)           | ok
+1 s  | Mia    | order.accept order=keyed licence=bare                                    | ok
+1 s  | Mia    | file.request file=part reason={licence licence=bare} recipient=key(laptop)            | ok
+1 s  | Mia    | licence.revoke licence=bare                                              | ok
+1 s  | Mia    | job.open purpose={order order=started} machine=press lots=[] quantity=1 settingsDigest=digest(own) dueBy=@9 d -> job run | ok
+1 s  | Mia    | job.abort job=run                                                        | ok

+1 s  | Max    | participant.affiliate participant=Max other=Ben consent={until=@2 d signature=consent(Max, Ben, @2 d)} | ok
+1 s  | Cy     | order.place maker=Max unitPrice=5000 acceptBy=@9 d dueAt=@32 d agreement={version=d2 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr inHouse | ok
+1 s  | Max    | order.accept order=inHouse                                               | ok

@4 d  | clock  | waits                                                                    | runs file.requestEnds; runs file.requestEnds
@40 d | clock  | waits                                                                    | runs order.productionEnds order=started; order.statusChanged status=CANCELLED
@41 d | clock  | waits                                                                    | runs order.productionEnds order=keyed; order.statusChanged status=CANCELLED
@42 d | clock  | waits                                                                    | runs order.productionEnds order=inHouse; order.statusChanged status=CANCELLED
      | expect | balance Cy EUR free=33000 held=0                                         |
