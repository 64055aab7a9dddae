The earlier of two equal sealed bids wins, and an unrevealed bid forfeits its deposit
rules: R-1, R-3, R-5
participants: Ada designer, Mia maker, Max maker, Moe maker, Cy no role, Arb arbiter, Backup arbiter, Fund no role
balances: Cy 5000, Mia 200, Max 200, Moe 200
times: close = @10 d, prices = @11 d, due = @40 d

when   | who    | action                                                       | result
+1 s   | Ada    | design.claim claim=claim(Ada, bracket, salt)                 | ok
+2 s   | Ada    | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                  ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                  ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=100 characteristics=[]
                  ... -> dsgn brackets, vers bracket | ok
# Held: 2 x 600 + 10 arbiter fee + 100 deposit.
+1 s   | Cy     | rfq.publish agreement={version=bracket currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0
                  ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                  ... activation=buyer bond=100 arbiter=Arb arbiterFee=10 termsDigest=digest(terms)
                  ... jurisdiction=DE market=EU quantity=2} maxUnitPrice=600 dueAt=due eligibility={standards=[] tags=[] regions=[] minCompleted=0
                  ... maxDisputedBps=10000 invited=[]} bidding={sealed revealsBy=prices} closesAt=close -> rfq two
                  ... | ok; rfq.published buyer=Cy maxUnitPrice=600
       | expect | balance Cy EUR free=3690 held=1310                           |
+1 s   | Mia    | rfq.commit rfq=two commitment=quote(Mia, two, 500, due) qualifications=[] -> bid mias | ok; rfq.committed bidder=Mia
+1 ms  | Moe    | rfq.commit rfq=two commitment=quote(Moe, two, 500, due) qualifications=[] -> bid moes | ok
close  | Max    | rfq.commit rfq=two commitment=quote(Max, two, 450, due) qualifications=[] -> bid maxs | ok; runs rfq.biddingEnds rfq=two;
                  ... rfq.statusChanged status=REVEALING until=prices
+1 s   | Moe    | rfq.reveal bid=moes unitPrice=499 dueAt=due salt=digest(Moe) | REVEAL_MISMATCH
+1 s   | Moe    | rfq.reveal bid=moes unitPrice=500 dueAt=due salt=digest(Moe) | ok; rfq.quoted bidder=Moe unitPrice=500
+1 s   | Mia    | rfq.reveal bid=mias unitPrice=500 dueAt=due salt=digest(Mia) | ok; rfq.quoted bidder=Mia unitPrice=500
# Max bid the lowest price but did not reveal it.
prices | clock  | waits                                                        | runs rfq.revealingEnds rfq=two;
                  ... rfq.bidEnded bidder=Max status=FORFEITED; order.placed maker=Mia unitPrice=500 quantity=2;
                  ... rfq.bidEnded bidder=Mia status=AWARDED; rfq.bidEnded bidder=Moe status=RETURNED; rfq.statusChanged status=AWARDED
       | expect | balance Cy EUR free=3990 held=1010                           |
       | expect | balance Mia EUR free=100 held=100                            |
       | expect | balance Max EUR free=100 held=0                              |
       | expect | balance Fund EUR free=100                                    |
       | expect | rfq two status=AWARDED budget=none deposit=none              |
