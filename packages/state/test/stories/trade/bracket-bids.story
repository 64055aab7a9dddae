Three makers place sealed bids, and two commit to the same price three milliseconds apart
rules: R-1, R-3
after: bracket-designed.story
times: close = @10 d, prices = @11 d

when  | who    | action                              | result
+1 s  | Ben    | licence.grant subject={version id=d2} grantee=Max quota=3 scrap=0 tests=0 until=@300 d -> licn forMax | ok
=     | Ben    | licence.grant subject={version id=d2} grantee=Moe quota=3 scrap=0 tests=0 until=@300 d -> licn forMoe | ok
# Held: 3 x 6,000 + 1,200 inspection fee + 600 arbiter fee + 1,000 deposit = 20,800.
+1 s  | Cy     | rfq.publish agreement={version=d2 currency=EUR inspectionFee=1200 inspector=Ivo lateMax=10 d
                 ... lateBpsPerDay=100 lateCapBps=1000 window=3 d requiresSeal=yes requiresInspection=yes
                 ... lotStandards=[] unitStandards=[] activation=inspector bond=1000 arbiter=Arb arbiterFee=600
                 ... termsDigest=digest(terms) jurisdiction=DE market=EU quantity=3}
                 ... maxUnitPrice=6000 dueAt=due eligibility={role=maker standards=[] tags=[] regions=[] minCompleted=0
                 ... maxDisputedBps=10000 invited=[]} bidding={sealed revealsBy=prices} closesAt=close -> rfq brackets3 | ok
      | expect | balance Cy EUR free=9200 held=20800 |
+1 s  | Mia    | rfq.commit rfq=brackets3 commitment=quote(Mia, brackets3, 4999, due) kit=quick licence=ten qualifications=[] -> bid mias | ok
+1 ms | Max    | rfq.commit rfq=brackets3 commitment=quote(Max, brackets3, 5150, due) kit=quick licence=forMax qualifications=[] -> bid maxs | ok
+2 ms | Moe    | rfq.commit rfq=brackets3 commitment=quote(Moe, brackets3, 4999, due) kit=quick licence=forMoe qualifications=[] -> bid moes | ok
