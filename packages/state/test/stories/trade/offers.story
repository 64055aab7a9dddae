Taking a firm offer binds the maker, while other offers still need the maker's acceptance
rules: A-1, A-3
after: bracket-ordered.story
times: last = @20 d

when | who    | action                                     | result
+1 s | Mia    | offer.publish kit=quick unitPrice=900 leadTime=30 d quantity=2 firm=yes until=last machineModel="Jet 5" region=""
                ... agreement={version=d2 currency=EUR inspectionFee=0 lateMax=1 d lateBpsPerDay=0 lateCapBps=0
                ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                ... activation=maker bond=100 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
                ... jurisdiction=DE market=EU} -> offr firm                               | ok; offer.published maker=Mia unitPrice=900
+1 s | Mia    | offer.publish kit=quick unitPrice=800 leadTime=30 d quantity=9 firm=no until=last machineModel="Jet 5" region=""
                ... agreement={version=d2 currency=EUR inspectionFee=0 lateMax=1 d lateBpsPerDay=0 lateCapBps=0
                ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                ... activation=maker bond=100 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
                ... jurisdiction=DE market=EU} -> offr loose                              | ok
+1 s | Cy     | offer.take offer=firm quantity=3                | QUANTITY_EXCEEDED
+1 s | Cy     | offer.take offer=firm quantity=1 -> ordr one    | ok
     | expect | order one status=ACCEPTED                  |
+1 s | Mia    | order.useLicence order=one licence=ten     | ok
+1 s | Cy     | offer.take offer=loose quantity=1 -> ordr two   | ok
     | expect | order two status=PLACED                    |
+1 s | Mia    | order.decline order=two                    | ok; order.statusChanged status=CANCELLED
+1 s | Cy     | offer.take offer=loose quantity=1 -> ordr other | ok
+1 s | Cy     | order.withdraw order=other                 | ok
+1 s | Mia    | offer.withdraw offer=loose                 | ok; offer.closed left=9
last | clock  | waits                                      | runs offer.ends offer=firm; offer.closed left=1
