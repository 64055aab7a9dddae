A buyer orders three brackets under terms that name the inspector, carrier and arbiters
rules: A-2, A-3
after: bracket-designed.story

when | who    | action                               | result
# Escrow: 3 x 4,999 + 1,200 = 16,197. Another 600 is held for the arbiter.
+1 s | Cy     | order.place maker=Mia kit=quick unitPrice=4999 acceptBy=@9 d dueAt=due
                ... agreement={version=d2 currency=EUR quantity=3 inspectionFee=1200 inspector=Ivo carrier=Moe lateMax=10 d
                ... lateBpsPerDay=100 lateCapBps=1000 window=3 d requiresSeal=no requiresInspection=yes
                ... lotStandards=[] unitStandards=[] activation=inspector bond=1000 arbiter=Arb
                ... arbiterFee=600 termsDigest=digest(terms) jurisdiction=DE market=EU} -> ordr three
                ... | ok; order.placed buyer=Cy maker=Mia escrow=16197
+1 s | Mia    | order.accept order=three licence=ten | ok; order.statusChanged status=ACCEPTED
     | expect | balance Cy EUR free=13203 held=16797 |
     | expect | balance Mia EUR free=1000 held=1000  |
     | expect | licence ten reserved=3 used=0        |
