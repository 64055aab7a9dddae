A maker buys a part for an assembly, which ships only once the part is installed
rules: BM-1, BM-2, BM-4
after: bracket-designed.story

when | who    | action                               | result
+1 s | Ada    | design.claim claim=claim(Ada, shelf, third) | ok
+2 s | Ada    | design.register contentDigest=digest(shelf) salt=digest(third) mediaType=model/3mf metaDigest=digest(meta)
                ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=0 characteristics=[]
                ... bill=[{item={version version=d1 substitutes=[]} min=1 max=1 per=1 isOptional=no isInstalled=yes}] -> dsgn shelves, vers shelf | ok
+1 s | Cy     | order.place maker=Mia unitPrice=2000 acceptBy=@9 d dueAt=due
                ... agreement={version=shelf currency=EUR quantity=1 inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0
                ... window=3 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                ... activation=buyer bond=100 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
                ... jurisdiction=DE market=EU} -> ordr main | ok
+1 s | Mia    | order.accept order=main              | ok
+1 s | Otto   | offer.publish machineModel="Jet 5" region=DE unitPrice=400 leadTime=5 d quantity=9 firm=yes until=due
                ... agreement={version=d1 currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0
                ... window=3 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                ... activation=buyer bond=0 arbiter=Arb arbiterFee=0 termsDigest=digest(terms)
                ... jurisdiction=DE market=EU} -> offr ottos | ok
+1 s | Mia    | offer.take offer=ottos quantity=1 parent=main -> ordr sub | ok; order.placed buyer=Mia maker=Otto
+1 s | Mia    | offer.take offer=ottos quantity=1 parent=main | PARTS_ALREADY_ORDERED
     | expect | order sub parent=main                |
+1 s | Otto   | licence.take version=d1 order=sub quota=1 until=due -> licn taken | ok
+1 s | Otto   | order.useLicence order=sub licence=taken | ok
+1 s | Otto   | job.open purpose={order order=sub} machine=jet lots=[] quantity=1 settingsDigest=digest(plain) dueBy=due -> job first | ok
+1 s | Otto with machine jet | job.start job=first content=digest(bracket) | ok
+1 s | Otto   | job.produce job=first units=[{serial=B1 fingerprints=[]}] scrap=0 consumed=[] -> unit part | ok
+1 s | Otto   | order.ship order=sub                 | ok
+1 s | Mia    | unit.accept unit=part what=custody   | ok
# The fund gets 6 of the 400, and Ada her royalty of 199.
+1 s | Mia    | order.confirm order=sub              | ok; order.settled earned=195
+1 s | Mia    | job.open purpose={order order=main} machine=press lots=[] quantity=1 settingsDigest=digest(plain) dueBy=due -> job second | ok
+1 s | Mia with machine press | job.start job=second content=digest(shelf) | ok
+1 s | Mia    | job.produce job=second units=[{serial=S1 fingerprints=[]}] scrap=0 consumed=[] -> unit whole | ok
+1 s | Mia    | order.ship order=main                | NOT_READY_TO_SHIP
+1 s | Mia    | unit.install unit=part into=whole slot=left | ok
+1 s | Mia    | order.ship order=main                | ok
+1 s | Cy     | unit.accept unit=whole what=custody  | ok
+1 s | Cy     | order.confirm order=main             | ok; order.settled earned=1970
     | expect | balance Mia EUR free=3570 held=0     |
