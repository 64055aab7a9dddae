A maker leaves two rate-card orders after checking their files, and does not get the access fee back
rules: A-13, A-14, A-15, A-17, A-18, D-12
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Mia    | rateCard.set process=FDM currency=EUR materials=[{name=PLA colours=[red] pricePerCm3=12}]
                 ... buildVolume={x=250 y=210 z=220} setupFee=300 pricePerBoxLitre=0 pricePer100Cm2=0 minPrice=1000 discounts=[]
                 ... leadTime=5 d zones=[{countries=[DE] price=500 transitTime=3 d}] taxBps=1900
                 ... location={town=Leipzig country=DE latitude=5134 longitude=1237}
                 ... terms={acceptWithin=2 d lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d bond=400 arbiter=Arb
                 ... arbiterFee=100 termsDigest=digest(terms)} -> card prices | ok; rateCard.published revision=1
+1 s  | Cy     | order.buy card=prices revision=1 version=d1 quantity=1 material=PLA colour=red country=DE unitPrice=1500 shipping=500
                 ... tax=380 addressDigest=digest(address) maxDuesPerUnit=199 -> ordr listed | ok; order.placed escrow=2380
+1 s  | Mia    | order.accept order=listed licence=five                                           | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq paid | ok
+1 s  | Mia    | order.leaveAfterCheck order=listed                                               | ok; order.statusChanged status=CANCELLED
+4 d  | clock  | waits                                                                            | runs file.requestEnds request=paid; file.accessConfirmed payee=Ada
      | expect | balance Mia EUR free=1700 held=0                                                 |
+1 s  | Cy     | file.register size=900 mediaType=model/stl digest=digest(own ciphertext) encryption={plainDigest=digest(own part) threshold=1
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}]
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]} -> file upload | ok
+1 s  | Cy     | design.registerPart file=upload currency=EUR -> vers part                        | ok; design.partRegistered owner=Cy
+1 s  | Cy     | order.buy card=prices revision=1 version=part quantity=1 material=PLA colour=red country=DE unitPrice=1000 shipping=500
                 ... tax=285 addressDigest=digest(address) maxDuesPerUnit=0 -> ordr custom | ok
+1 s  | Mia    | rateCard.withdraw card=prices                                                    | ok
+1 s  | Mia    | order.accept order=custom -> licn once                                           | ok; licence.granted grantee=Mia quota=1
+1 s  | Mia    | file.request file=upload reason={licence licence=once} recipient=key(laptop)     | ok
+1 s  | Mia    | order.leaveAfterCheck order=custom                                               | ok; licence.ended licence=once
      | expect | balance Cy EUR free=30000 held=0                                                 |
