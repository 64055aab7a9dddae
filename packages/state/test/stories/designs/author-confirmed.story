A co-author is shown only after it has agreed
rules: D-11
participants: Ada designer, Ben designer

when  | who    | action                                                                 | result
+1 s  | Ada    | design.claim claim=claim(Ada, bracket, first)                          | ok
+2 s  | Ada    | design.register contentDigest=digest(bracket) salt=digest(first) mediaType=model/3mf metaDigest=digest(meta)
                 ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) parents=[]
                 ... authors=[{payee=Ada bps=5000}, {payee=Ben bps=5000}]
                 ... remix=none remixBps=0 remixFloor=0 currency=EUR price=0 characteristics=[] -> dsgn brackets, vers d1 | ok
      | expect | version d1 confirmedAuthors=[Ada]                                      |
+1 s  | Ben    | design.confirm version=d1                                              | ok; design.authorConfirmed author=Ben
      | expect | version d1 confirmedAuthors=[Ada, Ben]                                 |
