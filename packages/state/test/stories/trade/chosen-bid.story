A buyer can choose a more expensive bid, up to and including the deadline
rules: R-3, R-5
after: sealed-bids.story
times: end = @20 d, choice = @25 d

when   | who   | action               | result
+1 s   | Cy    | rfq.publish agreement={version=bracket currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0
                 ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                 ... activation=buyer bond=100 arbiter=Arb arbiterFee=10 termsDigest=digest(terms)
                 ... jurisdiction=DE market=EU quantity=1} maxUnitPrice=600 dueAt=due eligibility={standards=[] tags=[] regions=[] minCompleted=0
                 ... maxDisputedBps=10000 invited=[]} bidding={open tick=10} closesAt=end chooseBy=choice -> rfq one | ok
+1 s   | Max   | rfq.bid rfq=one unitPrice=500 dueAt=due qualifications=[] -> bid maxs2 | ok; rfq.quoted unitPrice=500
+1 s   | Moe   | rfq.bid rfq=one unitPrice=490 dueAt=due qualifications=[] -> bid moes2 | ok; rfq.quoted unitPrice=490
end    | clock | waits                | runs rfq.biddingEnds rfq=one; rfq.statusChanged status=CHOOSING until=choice
choice | Cy    | rfq.choose bid=maxs2 | ok; order.placed maker=Max unitPrice=500 quantity=1;
                 ... rfq.bidEnded bidder=Max status=AWARDED; rfq.bidEnded bidder=Moe status=RETURNED; rfq.statusChanged status=AWARDED
+1 ns  | Cy    | rfq.choose bid=moes2 | WRONG_STATUS
