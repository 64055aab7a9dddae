Ben derives a design from Ada's, and each of his units pays her a third of the price
rules: D-1, D-2, D-3, D-4
participants: Ada designer, Ben designer, Otto maker, Mia maker, Arb arbiter, Backup arbiter, Cy no role
balances: Cy 10000, Mia 2000

# 349 x 3,333 / 10,000 = 116.3217, so Ada receives 116 and Ben 233.
when  | who    | action                                                  | result
+1 s  | Ada    | design.claim claim=claim(Ada, bracket, first)           | ok; design.claimed by=Ada
+1 s  | Ada    | design.register contentDigest=digest(bracket) salt=digest(first) mediaType=model/3mf
                 ... metaDigest=digest(meta) requiredSteps=[] policy=licensed termsCode=TM-1 termsDigest=digest(terms)
                 ... authors=[{payee=Ada bps=10000}] parents=[] remix=approval remixBps=3333 remixFloor=50
                 ... currency=EUR price=199 characteristics=[]  | CLAIM_TOO_RECENT
+1 ns | Ada    | design.register contentDigest=digest(bracket) salt=digest(first) mediaType=model/3mf
                 ... metaDigest=digest(meta) requiredSteps=[] policy=licensed termsCode=TM-1 termsDigest=digest(terms)
                 ... authors=[{payee=Ada bps=10000}] parents=[] remix=approval remixBps=3333 remixFloor=50
                 ... currency=EUR price=199 characteristics=[] -> dsgn brackets, vers d1
                 ... | ok; design.registered owner=Ada seq=1 price=199
=     | Ben    | design.claim claim=claim(Ben, stronger bracket, second) | ok
+2 s  | Ben    | design.register contentDigest=digest(stronger bracket) salt=digest(second) mediaType=model/3mf
                 ... metaDigest=digest(meta) requiredSteps=[anneal] policy=private termsCode=TM-1 termsDigest=digest(terms)
                 ... authors=[{payee=Ben bps=10000}] parents=[{version=d1 bps=3333}] remix=open remixBps=2500 remixFloor=0
                 ... currency=EUR price=349 bill=[{item={class class=PA12 unit=mg} min=400000 max=600000 per=1 isOptional=no isInstalled=no}] characteristics=[]
                 ... | REMIX_REFUSED
+1 s  | Ada    | design.approveRemix version=d1 designer=Ben             | ok; design.remixApproved designer=Ben
+1 s  | Ben    | design.register contentDigest=digest(stronger bracket) salt=digest(second) mediaType=model/3mf
                 ... metaDigest=digest(meta) requiredSteps=[anneal] policy=private termsCode=TM-1 termsDigest=digest(terms)
                 ... authors=[{payee=Ben bps=10000}] parents=[{version=d1 bps=3333}] remix=open remixBps=2500 remixFloor=0
                 ... currency=EUR price=349 bill=[{item={class class=PA12 unit=mg} min=400000 max=600000 per=1 isOptional=no isInstalled=no}] characteristics=[]
                 ... -> dsgn strong, vers d2 | ok; design.registered owner=Ben parents=[d1] price=349
      | expect | version d2 table=[{version=d2 amount=233}, {version=d1 amount=116}] minIn=50 depth=1 priceSeq=1 |
