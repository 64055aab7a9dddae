A file keeps its bytes until the last dispute of an order for its version has a ruling
rules: F-11
after: file-disputed.story

when  | who    | action                                                                           | result
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(fresh) encryption={plainDigest=digest(bracket) threshold=1
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}]
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]}
                 ... -> file fresh | ok
+1 s  | Ada    | file.replace file=plan replacement=fresh                                         | WRONG_STATUS
# Ada can attach a working copy for other makers, but she cannot delete the disputed one.
+1 s  | Ada    | file.attach file=fresh subject={version id=d1} role=content                      | ok
+1 s  | Arb    | order.rule order=staged ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=0 bondBps=0} digest=digest(ruling) received=[] tendered=[] | ok
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(newest) encryption={plainDigest=digest(bracket) threshold=1
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}]
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]}
                 ... -> file newest | ok
+1 s  | Ada    | file.attach file=newest subject={version id=d1} role=content                     | ok
+1 s  | Ada    | file.remove file=fresh                                                           | WRONG_STATUS
+1 s  | Arb    | order.rule order=licensed ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=0 bondBps=0} digest=digest(ruling) received=[] tendered=[] | ok
+1 s  | Ada    | file.remove file=fresh                                                           | ok
