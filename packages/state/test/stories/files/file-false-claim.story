A maker that decrypts a file and claims that it was missing gets no refund, whether the arbiter rules or stays silent
rules: F-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | participant.affiliate participant=Ada other=Backup consent={until=@2 d signature=consent(Ada, Backup, @2 d)} | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Mia    | file.challenge request=mias digest=digest(missing)                               | ok; file.challenged
+3 d  | clock  | waits                                                                  | runs file.requestEnds request=mias; arbiter.appointed arbiter=Arb
+1 s  | Arb    | file.rule request=mias upheld=yes digest=digest(I believe her)                   | NOT_EXAMINED
+1 s  | Arb    | file.rule request=mias upheld=no digest=digest(it decrypts)                      | ok; file.accessConfirmed payee=Ada
+1 s  | Max    | licence.take version=d1 quota=1 until=@100 d -> licn maxs                        | ok
+1 s  | Max    | file.request file=plan reason={licence licence=maxs} recipient=key(laptop) fee={currency=EUR amount=300} -> freq his | ok
@4 d  | Max    | file.challenge request=his digest=digest(missing)                                | ok; file.challenged until=@7 d
@7 d  | clock  | waits                                                                  | runs file.requestEnds request=his; arbiter.appointed
@21 d | clock  | waits                                                                            | runs file.requestEnds request=his; file.accessConfirmed digest=none
      | expect | balance Ada EUR free=600                                                         |
