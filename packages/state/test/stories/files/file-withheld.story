An owner that never releases the key does not earn the fee
rules: F-13, F-14
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(kept) encryption={plainDigest=digest(bracket) threshold=0
                 ... ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[]} -> file direct | ok
+1 s  | Ada    | file.replace file=plan replacement=direct                                        | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
# A free second request could get the key while the paid one is refunded.
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop)       | WRONG_STATUS
@4 d  | clock  | waits                                                                            | runs file.requestEnds; file.accessRefunded requester=Mia
      | expect | balance Mia EUR free=2000 held=0                                                 |
# Ada earns the fee only by releasing the key. The ledger accepts any 64 bytes, so a signature stands in for it.
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq again | ok
+1 s  | Ada    | file.accept request=again                                                        | ok; file.requestAccepted requester=Mia
+1 s  | Ada    | file.release request=again encrypted=possession(machine, press, Mia)              | ok; file.keyReleased requester=Mia
@9 d  | clock  | waits                                                                            | runs file.requestEnds; file.accessConfirmed payee=Ada
