A designer cannot register content that another designer has registered
rules: D-1
after: designs.story

when | who | action                                        | result
+1 s | Ben | design.claim claim=claim(Ben, bracket, third) | ok
+2 s | Ben | design.register contentDigest=digest(bracket) salt=digest(third) mediaType=model/3mf
             ... metaDigest=digest(meta) requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms)
             ... authors=[{payee=Ben bps=10000}] parents=[] remix=none remixBps=0 remixFloor=0
             ... currency=EUR price=1 characteristics=[] | DUPLICATE
