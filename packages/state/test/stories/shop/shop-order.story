A maker declares and ships a rate-card order, and everyone is paid although the buyer never answers
rules: A-6, A-10, J-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Mia    | rateCard.set process=FDM currency=EUR materials=[{name=PLA colours=[red] pricePerCm3=12}]
                 ... buildVolume={x=250 y=210 z=220} setupFee=300 pricePerBoxLitre=0 pricePer100Cm2=0 minPrice=1000 discounts=[]
                 ... leadTime=5 d zones=[{countries=[] price=500 transitTime=3 d}] taxBps=1900
                 ... location={town=Leipzig country=DE latitude=5134 longitude=1237}
                 ... terms={acceptWithin=2 d lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d bond=400 arbiter=Arb
                 ... arbiterFee=100 termsDigest=digest(terms)} -> card prices | ok
# A zone without countries covers every country that no other zone lists.
+1 s  | Cy     | order.buy card=prices revision=1 version=d1 quantity=2 material=PLA colour=red country=NZ unitPrice=1500 shipping=500
                 ... tax=665 addressDigest=digest(address) maxDuesPerUnit=199 -> ordr two | ok; order.placed escrow=4165
+1 s  | Mia    | order.accept order=two licence=five                                              | ok
+1 s  | Mia    | job.declare output={units order=two serials=[B-1, B-2]} consumed=[] -> job batch, unit b1, unit b2          | ok; job.declared units=2
      | expect | licence five reserved=0 used=2                                                   |
+1 s  | Mia    | order.ship order=two                                                             | ok
# The buyer has the lead time of 5 days, the 3 days in transit and a notice of 14 days.
+8 d  | clock  | waits                                                                            | runs order.periodEnds order=two; order.statusChanged status=OVERDUE
+13 d | clock  | waits                                                                            | nothing
+1 d  | clock  | waits                                                                            | runs order.periodEnds order=two; order.settled royalties=398
      | expect | balance Cy EUR free=25835 held=0                                                 |
      | expect | balance Ada EUR free=398                                                         |
      | expect | balance Mia EUR free=5722 held=0                                                 |
      | expect | unit b1 status=LIVE royalty=PAID owner=Cy                                        |
+1 s  | Mia    | recall.open source={job id=batch} reason="Brittle filament" certificates=[]      | ok
+1 s  | clock  | waits | runs recall.spread; recall.marked
