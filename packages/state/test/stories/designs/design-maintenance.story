An owner reprices, revises and retires versions without changing terms that others rely on
rules: D-1, D-4, D-5, D-6
after: designs.story

when  | who    | action                                                           | result
+1 s  | Ben    | design.reprice version=d2 price=49                               | PARENT_TERMS_UNMET missing=1
+1 s  | Ben    | design.reprice version=d2 price=50                               | ok; design.repriced price=50 priceSeq=2
      | expect | version d2 table=[{version=d2 amount=0}, {version=d1 amount=50}] |
+1 s  | Ada    | design.claim claim=claim(Ada, bracket as text, third)            | ok
=     | Ada    | design.claim claim=claim(Ada, lighter bracket, fourth)           | ok
=     | Ada    | design.claim claim=claim(Ada, never used, fifth)                 | ok
+2 s  | Ada    | design.addRepresentation version=d1 digest=digest(bracket as text) salt=digest(third) | ok; design.representationAdded
+1 s  | Ada    | design.revise design=brackets contentDigest=digest(lighter bracket) salt=digest(fourth)
                 ... mediaType=model/3mf metaDigest=digest(meta) requiredSteps=[] policy=licensed termsCode=TM-1
                 ... termsDigest=digest(terms) authors=[{payee=Ada bps=10000}] parents=[] remix=none remixBps=0 remixFloor=0
                 ... currency=EUR price=210 characteristics=[] -> vers lighter
                 ... | ok; design.registered design=brackets seq=2
+1 s  | Ada    | design.retire version=d1                                         | ok; design.retired version=d1
      | expect | design brackets head=lighter seq=2 current=1                     |
      | expect | usage Ada openObjects=2 dependents=2                             |
+1 s  | Ada    | design.assign version=d1 to=Otto                                 | ok; design.shareAssigned from=Ada to=Otto bps=10000
      | expect | version d1 authors=[{payee=Otto bps=10000}] status=RETIRED       |
      | expect | usage Ada dependents=1                                           |
@31 d | clock  | waits                                                            | runs design.claimLapses by=Ada; design.claimLapsed
      | expect | usage Ada openObjects=1                                          |
