A firm offer can be taken whatever its maker has left, and only the maker learns that amount
rules: L-38
after: bracket-designed.story

when | who | action                                       | result
+1 s | Mia | offer.publish kit=quick unitPrice=900 leadTime=30 d quantity=10 firm=yes licence=ten until=@20 d machineModel="Jet 5" region=""
             ... agreement={version=d2 currency=EUR inspectionFee=0 lateMax=1 d lateBpsPerDay=0 lateCapBps=0
             ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
             ... activation=maker bond=100 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
             ... jurisdiction=DE market=EU} -> offr firm | ok
+1 s | Cy  | offer.take offer=firm quantity=11                 | QUANTITY_EXCEEDED
+1 s | Mia | pay.transfer to=Max currency=EUR amount=923  | ok
+1 s | Cy  | offer.take offer=firm quantity=1                  | ok
+1 s | Mia | pay.transfer to=Max currency=EUR amount=100  | INSUFFICIENT_FUNDS free=77 amount=100
