Ada stores her design encrypted, attaches it to its version and sets an access fee
rules: F-1, F-4, F-7
participants: Std standards, Aud auditor, Ivo auditor, Ada designer, Ben designer, Mia maker, Max maker, Arb arbiter,
              ... Backup arbiter, Cy no role
balances: Cy 30000, Mia 2000, Max 2000
times: due = @30 d

when  | who    | action                                                                           | result
+1 s  | Ada    | design.claim claim=claim(Ada, bracket, first)                                    | ok
=     | Ben    | design.claim claim=claim(Ben, stronger bracket, second)                          | ok
+2 s  | Ada    | design.register contentDigest=digest(bracket) salt=digest(first) mediaType=model/3mf metaDigest=digest(meta)
                 ... requiredSteps=[] policy=licensed termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}] parents=[]
                 ... remix=none remixBps=0 remixFloor=0 currency=EUR price=199 characteristics=[] -> dsgn brackets, vers d1 | ok
=     | Ben    | design.register contentDigest=digest(stronger bracket) salt=digest(second) mediaType=model/3mf metaDigest=digest(meta)
                 ... requiredSteps=[] policy=private termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ben bps=10000}] parents=[]
                 ... remix=none remixBps=0 remixFloor=0 currency=EUR price=199 characteristics=[] -> dsgn strong, vers d2 | ok
+1 s  | Std    | custodian.setKey key=key(Std box)                                                | ok; custodian.keySet custodian=Std
=     | Aud    | custodian.setKey key=key(Aud box)                                                | ok
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(ciphertext) encryption={plainDigest=digest(bracket) threshold=2
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... -> file plan | ok; file.registered registrant=Ada
+1 s  | Ada    | file.setFee subject={version id=d1} fee={currency=EUR amount=300}                              | ok
=     | Ada    | file.attach file=plan subject={version id=d1} role=content                       | ok; file.attached role=content
=     | Mia    | licence.take version=d1 quota=5 until=@100 d -> licn five                        | ok
