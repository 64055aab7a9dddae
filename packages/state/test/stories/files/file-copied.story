A copy of another participant's file record neither opens, replaces nor deletes the original
rules: F-1, F-4
after: file-attached.story

when  | who    | action                                                                           | result
# The shares are bound to Ada, so custodians do not release them for a record that names Max.
+1 s  | Max    | file.register size=5000 mediaType=model/3mf digest=digest(ciphertext) encryption={plainDigest=digest(bracket) threshold=2
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... -> file copy | ok; file.registered registrant=Max
+1 s  | Max    | file.request file=plan reason={owner} recipient=key(laptop)                      | NOT_ENTITLED
+1 s  | Max    | file.attach file=copy subject={version id=d1} role=content                       | NOT_YOURS
+1 s  | Max    | file.remove file=copy                                                            | ok; file.removed
      | expect | storedFile {digest=digest(ciphertext) size=5000} value=1                         |
      | expect | fileDigest {registrant=Ada digest=digest(bracket)} value=plan                    |
# A second record of Ada's would match the binding, and she would keep it after selling the design.
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(ciphertext) encryption={plainDigest=digest(bracket) threshold=2
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... | DUPLICATE
+1 s  | Ada    | file.remove file=plan                                                            | FILE_IN_USE
