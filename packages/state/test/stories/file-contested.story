The arbiter of a contest can read the file, and the contest's winner gets the file and its pending fees
rules: F-1, F-6, D-8
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ada    | participant.affiliate participant=Ada other=Backup consent={until=@2 d signature=consent(Ada, Backup, @2 d)} | ok
@1 h  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} -> freq mias | ok
+1 s  | Cy     | design.contest version=d1 bond=1000 reason=digest(my drawing)                    | ok; design.contested arbiter=Arb
+1 s  | Cy     | file.request file=plan reason={contest version=d1} recipient=key(laptop)         | NOT_ENTITLED
+1 s  | Ada    | file.rekey file=plan threshold=1 shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)}]
                 ... | WRONG_STATUS
+1 s  | Arb    | file.request file=plan reason={contest version=d1} recipient=key(laptop) -> freq look | ok
+1 s  | Arb    | design.resolve version=d1 upheld=yes reason=digest(it is older)                  | ok
+1 s  | Arb    | file.request file=plan reason={contest version=d1} recipient=key(laptop)         | NOT_ENTITLED
+1 s  | Ada    | file.request file=plan reason={owner} recipient=key(laptop)                      | NOT_ENTITLED
+1 s  | Cy     | file.grant file=plan grantee=Max                                                 | ok
@73 h | clock  | waits                                                                            | runs file.requestEnds request=look;
                 ... runs file.requestEnds request=mias; file.accessConfirmed payee=Cy
