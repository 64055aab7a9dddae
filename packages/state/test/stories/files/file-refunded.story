An upheld challenge refunds the fee and lets the maker leave its current orders, but not later ones
rules: F-7, F-8
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | participant.affiliate participant=Ada other=Backup consent={until=@2 d signature=consent(Ada, Backup, @2 d)} | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr one | ok
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@31 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr later | ok
+1 s  | Mia    | order.accept order=one licence=five                                              | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Mia    | file.challenge request=mias digest=digest(garbage)                               | ok; file.challenged
+3 d  | clock  | waits                                                                  | runs file.requestEnds request=mias; arbiter.appointed arbiter=Arb
+1 s  | Backup | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | NOT_ENTITLED
+1 s  | Arb    | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | ok; file.requested fee=none
+1 s  | Arb    | file.rule request=mias upheld=yes digest=digest(it does not decrypt)             | ok; file.accessRefunded requester=Mia
+1 s  | Arb    | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | NOT_ENTITLED
+1 s  | Mia    | order.leave order=one request=mias                                               | ok; order.statusChanged status=CANCELLED
      | expect | balance Mia EUR free=2000 held=0                                                 |
      | expect | balance Cy EUR free=24900 held=5100                                              |
# Ada repairs the shares, and the next request pays again.
+1 s  | Ada    | file.rekey file=plan threshold=2 ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)},
                 ... {custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]
                 ... | ok; file.rekeyed by=Ada
+1 s  | Mia    | order.accept order=later licence=five                                            | ok
+1 s  | Mia    | order.leave order=later request=mias                                             | NO_RULING
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop)       | FEE_NOT_AGREED
