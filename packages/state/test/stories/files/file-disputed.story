The current arbiter of a disputed order can read the design only if both sides can
rules: F-6, A-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Cy     | order.place maker=Mia unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr licensed | ok
+1 s  | Cy     | order.place maker=Max unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr staged | ok
+1 s  | Mia    | order.accept order=licensed licence=five                                         | ok
+1 s  | Max    | order.accept order=staged                                                        | ok
+1 s  | Arb    | file.request file=plan reason={dispute order=licensed} recipient=key(laptop)     | NOT_ENTITLED
@40 d | clock  | waits                                                                            | runs order.periodEnds; runs order.periodEnds
+1 s  | Mia    | order.dispute order=licensed digest=digest(no file)                              | ok
=     | Max    | order.dispute order=staged digest=digest(no file)                                | ok
+1 s  | Arb    | file.request file=plan reason={dispute order=staged} recipient=key(laptop)       | NOT_ENTITLED
+1 s  | Backup | file.request file=plan reason={dispute order=licensed} recipient=key(laptop)     | NOT_ENTITLED
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} | ok
+1 s  | Arb    | file.request file=plan reason={dispute order=licensed} recipient=key(laptop) | NOT_ENTITLED
+1 s  | Ada    | file.grant file=plan grantee=Cy                                        | ok
+1 s  | Arb    | file.request file=plan reason={dispute order=staged} recipient=key(laptop) | NOT_ENTITLED
+1 s  | Backup | file.request file=plan reason={dispute order=licensed} recipient=key(laptop) | NOT_ENTITLED
+1 s  | Arb    | file.request file=plan reason={dispute order=licensed} recipient=key(laptop)     | ok; file.requested fee=none
