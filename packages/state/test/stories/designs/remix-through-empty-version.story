An empty version between a design and its remix does not reduce the original designer's share
rules: D-3, D-4
participants: Ada designer, Ben designer

when | who    | action                                                                   | result
+1 s | Ada    | design.claim claim=claim(Ada, bracket, salt)                             | ok
=    | Ben    | design.claim claim=claim(Ben, nothing, salt)                             | ok
=    | Ben    | design.claim claim=claim(Ben, copy, salt)                                | ok
+2 s | Ada    | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) characteristics=[]
                ... authors=[{payee=Ada bps=10000}] remix=open remixFloor=0 currency=EUR price=199 remixBps=3000 parents=[]
                ... -> dsgn brackets, vers original | ok
+1 s | Ben    | design.register contentDigest=digest(nothing) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) characteristics=[]
                ... authors=[{payee=Ben bps=10000}] remix=open remixFloor=0 currency=EUR price=0 remixBps=0 parents=[{version=original bps=3000}]
                ... -> dsgn blank, vers empty | ok
+1 s | Ben    | design.register contentDigest=digest(copy) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) characteristics=[]
                ... authors=[{payee=Ben bps=10000}] remix=open remixFloor=0 currency=EUR price=1000 remixBps=0 parents=[{version=empty bps=0}]
                ... -> dsgn copies, vers remix | ok
     | expect | version remix table=[{version=remix amount=700}, {version=empty amount=0}, {version=original amount=300}] |
+1 s | Ben    | design.reprice version=remix price=5000                                  | ok
     | expect | version remix table=[{version=remix amount=3500}, {version=empty amount=0}, {version=original amount=1500}] |
