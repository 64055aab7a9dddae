An owner that never releases the key costs an independent maker neither its fee nor its bond
rules: F-13, F-14
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(kept) encryption={plainDigest=digest(bracket) threshold=0
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[]} -> file direct | ok
+1 s  | Ada    | file.replace file=plan replacement=direct                                        | ok
+1 s  | Max    | participant.affiliate participant=Max other=Ada consent={until=@2 d signature=consent(Max, Ada, @2 d)} | ok
+1 s  | Max    | licence.take version=d1 quota=5 until=@100 d -> licn own                         | ok
+1 s  | Mia    | machine.register type=fabricator model="Jet 5" serial=M1 site="" region="" tags=[] key=key(press)
                 ... proof=possession(machine, press, Mia) -> mach press | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr one | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr started | ok
+1 s  | Cy     | order.place maker=Max unitPrice=5000 acceptBy=@9 d dueAt=@31 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr inHouse | ok
+1 s  | Mia    | order.accept order=one licence=five                                              | ok
+1 s  | Mia    | order.accept order=started licence=five                                          | ok
+1 s  | Max    | order.accept order=inHouse licence=own                                           | ok
+1 s  | Mia    | job.open purpose={order order=started} machine=press lots=[] quantity=1 settingsDigest=digest(own) dueBy=@9 d -> job run | ok
+1 s  | Mia    | job.abort job=run                                                                | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Max    | file.request file=plan reason={licence licence=own} recipient=key(laptop) fee={currency=EUR amount=300} -> freq maxs | ok
# A free second request could get the key while the paid one is refunded.
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop)       | WRONG_STATUS
+1 s  | Mia    | order.leave order=one request=mias                                               | NO_RULING
@4 d  | clock  | waits                                                                            | runs file.requestEnds; file.accessRefunded requester=Mia; runs file.requestEnds
+1 s  | Mia    | order.leave order=one request=mias                                               | ok; order.statusChanged status=CANCELLED
+1 s  | Max    | order.leave order=inHouse request=maxs                                           | NO_RULING
@40 d | clock  | waits                                                                            | runs order.productionEnds order=started; order.statusChanged status=DISPUTED
@41 d | clock  | waits                                                                            | runs order.productionEnds order=inHouse; order.statusChanged status=CANCELLED
      | expect | balance Mia EUR free=1600 held=400                                               |
# Ada earns the fee only by releasing the key. The ledger accepts any 64 bytes, so a signature stands in for it.
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq again | ok
+1 s  | Ada    | file.accept request=again                                                        | ok; file.requestAccepted requester=Mia
+1 s  | Ada    | file.release request=again encrypted=possession(machine, press, Mia)              | ok; file.keyReleased requester=Mia
@45 d | clock  | waits                                                                            | runs file.requestEnds; file.accessConfirmed payee=Ada
