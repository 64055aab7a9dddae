A maker that accepts a friend's order gets no key, and one that takes a licence and cancels it still pays the fee
rules: F-6, F-7
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Cy     | order.place maker=Max unitPrice=5000 acceptBy=@9 d dueAt=@30 d agreement={version=d1 quantity=1
                 ... currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=400 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> ordr friendly | ok
+1 s  | Max    | order.accept order=friendly                                                      | ok
+1 s  | Max    | file.request file=plan reason={dispute order=friendly} recipient=key(laptop)     | NOT_ENTITLED
+1 s  | Max    | licence.take version=d1 quota=1 until=@100 d -> licn free                        | ok
+1 s  | Max    | file.request file=plan reason={licence licence=free} recipient=key(laptop)       | FEE_NOT_AGREED amount=300
@1 h  | Max    | file.request file=plan reason={licence licence=free} recipient=key(laptop) fee={currency=EUR amount=300} -> freq first | ok
+1 s  | Max    | file.request file=plan reason={licence licence=free} recipient=key(laptop) fee={currency=EUR amount=300} -> freq again | ok; file.requested fee=none
+1 s  | Max    | licence.revoke licence=free                                                      | ok
+1 s  | Max    | file.request file=plan reason={licence licence=free} recipient=key(laptop)       | NOT_ENTITLED
@2 h  | clock  | waits                                                                            | runs file.requestEnds request=again
      | expect | balance Max EUR free=1300 held=700                                               |
@73 h | clock  | waits                                                                            | runs file.requestEnds request=first; file.accessConfirmed payee=Ada
      | expect | balance Ada EUR free=300                                                         |
+1 ns | Max    | file.challenge request=first digest=digest(too late)                             | WRONG_STATUS
