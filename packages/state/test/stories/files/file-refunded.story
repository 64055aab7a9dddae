An upheld challenge refunds the fee, and the next request must pay again
rules: F-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | participant.affiliate participant=Ada other=Backup consent={until=@2 d signature=consent(Ada, Backup, @2 d)} | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Mia    | file.challenge request=mias digest=digest(garbage)                               | ok; file.challenged
+3 d  | clock  | waits                                                                  | runs file.requestEnds request=mias; arbiter.appointed arbiter=Arb
+1 s  | Backup | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | NOT_ENTITLED
+1 s  | Arb    | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | ok; file.requested fee=none
+1 s  | Arb    | file.rule request=mias upheld=yes digest=digest(it does not decrypt)             | ok; file.accessRefunded requester=Mia
+1 s  | Arb    | file.request file=plan reason={challenge request=mias} recipient=key(laptop)     | NOT_ENTITLED
      | expect | balance Mia EUR free=2000 held=0                                                 |
# Ada repairs the shares, and the next request pays again.
+1 s  | Ada    | file.rekey file=plan threshold=2 ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[{custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)},
                 ... {custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]
                 ... | ok; file.rekeyed by=Ada
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop)       | FEE_NOT_AGREED
