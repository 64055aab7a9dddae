The buyer of a design controls its files, and the seller's access and grants end
rules: F-1, F-6, F-8
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | file.grant file=plan grantee=Ada                                                 | ok
+1 s  | Ada    | design.offer design=brackets to=Cy until=@2 d                                    | ok
+1 s  | Ada    | file.rekey file=plan threshold=1 ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]
                 ... | WRONG_STATUS
+1 s  | Cy     | design.accept design=brackets head=d1 current=1                                  | ok
+1 s  | Ada    | file.request file=plan reason={owner} recipient=key(laptop)                      | NOT_ENTITLED
+1 s  | Ada    | file.request file=plan reason={grant} recipient=key(laptop)                      | NOT_ENTITLED
+1 s  | Ada    | file.setFee subject={version id=d1}                                                            | NOT_YOURS
+1 s  | Cy     | file.request file=plan reason={owner} recipient=key(laptop)                      | ok
+1 s  | Cy     | file.rekey file=plan threshold=1 ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]
                 ... | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} | ok; file.requested owner=Cy
# A replaced file can be removed once no request for it can be challenged.
+1 s  | Cy     | file.register size=5000 mediaType=model/3mf digest=digest(new ciphertext) encryption={plainDigest=digest(bracket) threshold=2
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... -> file newer | ok
+1 s  | Cy     | file.attach file=newer subject={version id=d1} role=content                      | ok
+1 s  | Cy     | file.remove file=plan                                                            | FILE_IN_USE
