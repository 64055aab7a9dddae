Makers underbid each other until bidding closes, and a buyer that chooses no bid compensates them
rules: R-2, R-3, R-5
after: sealed-bids.story
times: end = @20 d, last = @20 d 10 min, choice = @25 d

when        | who    | action                                                    | result
+1 s        | Cy     | rfq.publish agreement={version=bracket currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0
                       ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                       ... activation=buyer bond=100 arbiter=Arb arbiterFee=10 termsDigest=digest(terms)
                       ... jurisdiction=DE market=EU quantity=1} maxUnitPrice=600 dueAt=due eligibility={standards=[] tags=[] regions=[] minCompleted=0
                       ... maxDisputedBps=10000 invited=[Max, Moe]} bidding={open tick=10 softClose={window=5 min closesBy=last}}
                       ... closesAt=end chooseBy=choice -> rfq one | ok
+1 s        | Mia    | rfq.bid rfq=one unitPrice=500 dueAt=due qualifications=[] | NOT_ELIGIBLE criterion=invitation
+1 s        | Max    | rfq.bid rfq=one unitPrice=500 dueAt=due qualifications=[] -> bid maxs2 | ok; rfq.quoted unitPrice=500
end         | Moe    | rfq.bid rfq=one unitPrice=495 dueAt=due qualifications=[] -> bid moes2 | ok; rfq.statusChanged status=OPEN until=@20 d 5 min
+1 s        | Max    | rfq.bid rfq=one unitPrice=491 dueAt=due qualifications=[] | BID_NOT_IMPROVED
+1 s        | Max    | rfq.bid rfq=one unitPrice=490 dueAt=due qualifications=[] | ok; rfq.statusChanged until=@20 d 5 min 2 s; rfq.quoted unitPrice=490
@20 d 6 min | clock  | waits                                                     | runs rfq.biddingEnds rfq=one; rfq.statusChanged status=CHOOSING until=choice
+1 s        | Moe    | rfq.choose bid=moes2                                      | NOT_YOURS
choice      | clock  | waits                                                     | runs rfq.choosingEnds rfq=one;
                       ... rfq.compensated amount=50; rfq.compensated amount=50; rfq.statusChanged status=CANCELLED
            | expect | balance Max EUR free=150 held=0                           |
            | expect | balance Moe EUR free=250 held=0                           |
+1 s        | Cy     | rfq.publish agreement={version=bracket currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0
                       ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                       ... activation=buyer bond=100 arbiter=Arb arbiterFee=10 termsDigest=digest(terms)
                       ... jurisdiction=DE market=EU quantity=1} maxUnitPrice=600 dueAt=due eligibility={standards=[] tags=[] regions=[] minCompleted=0
                       ... maxDisputedBps=10000 invited=[]} bidding={open tick=10} closesAt=@30 d -> rfq idle | ok
+1 s        | Cy     | rfq.cancel rfq=idle                                       | ok; rfq.statusChanged status=CANCELLED
            | expect | rfq idle status=CANCELLED                                 |
