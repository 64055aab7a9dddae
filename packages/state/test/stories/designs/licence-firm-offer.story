An owner that takes a firm offer and never provides the file gets no bond if the maker disputes, even if no arbiter rules
rules: A-11, A-1, A-7
after: bracket-designed.story

when  | who    | action                                                                   | result
+1 s  | Cy     | pay.transfer to=Ben currency=EUR amount=10000                            | ok
+1 s  | Ben    | licence.grant subject={version id=d2} grantee=Max quota=1 scrap=0 tests=0 until=@300 d -> licn bare | ok
+1 s  | Max    | offer.publish licence=bare machineModel="Jet 5" region="" unitPrice=5000 leadTime=29 d quantity=1 firm=yes until=due
                 ... agreement={version=d2 currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d
                 ... requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer
                 ... bond=1000 arbiter=Arb arbiterFee=100 termsDigest=digest(terms) jurisdiction=DE market=EU}
                 ... -> offr firm | ok
@1 d  | Ben    | offer.take offer=firm quantity=1 -> ordr one                                  | ok
@40 d | clock  | waits                                                                    | runs order.periodEnds order=one; order.statusChanged status=OVERDUE
+1 d  | Max    | order.dispute order=one digest=digest(no file)                           | ok; order.disputed by=Max
@55 d | clock  | waits                                                                    | runs order.periodEnds order=one; order.reassigned
@69 d | clock  | waits                                                                    | runs order.periodEnds order=one; order.settled units=0 forfeited=0
      | expect | balance Max EUR free=2000 held=0                                         |
      | expect | balance Ben EUR free=10000 held=0                                        |
