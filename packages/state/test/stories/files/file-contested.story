A contester with a friendly arbiter wins the contest, but neither of them gets the file, and its owner keeps it
rules: F-1, F-6, F-11, D-8
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | participant.affiliate participant=Ada other=Backup consent={until=@2 d signature=consent(Ada, Backup, @2 d)} | ok
+1 s  | Cy     | design.contest version=d1 bond=1000 reason=digest(my drawing)          | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d1; arbiter.appointed arbiter=Arb
+1 s  | Cy     | file.request file=plan reason={contest version=d1} recipient=key(laptop) | NOT_ENTITLED
+1 s  | Arb    | file.request file=plan reason={contest version=d1} recipient=key(laptop) | NOT_ENTITLED
# A contested file keeps its bytes, but its key can still follow the custodians.
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(new ciphertext) encryption={plainDigest=digest(bracket) threshold=1
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}]
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]} -> file newer | ok
+1 s  | Ada    | file.replace file=plan replacement=newer                               | WRONG_STATUS
+1 s  | Ada    | file.rekey file=plan threshold=1 ownerCopies=[{key=key(owner) encrypted=key(copy)}]
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}] | ok
+1 s  | Arb    | design.resolve version=d1 upheld=yes reason=digest(it is older)        | ok
+14 d | clock  | waits                                                                  | runs design.contestLapses version=d1; design.contestUpheld
+1 s  | Cy     | file.request file=plan reason={owner} recipient=key(laptop)            | NOT_ENTITLED
+1 s  | Cy     | file.grant file=plan grantee=Cy                                        | NOT_YOURS
+1 s  | Ada    | file.request file=plan reason={owner} recipient=key(laptop)            | ok
+1 s  | Ada    | file.replace file=plan replacement=newer                               | ok; file.removed file=newer digest=digest(ciphertext)
      | expect | storedFile {digest=digest(ciphertext) size=5000} absent                | 
      | expect | fileDigest {registrant=Ada digest=digest(bracket)} value=plan          | 
