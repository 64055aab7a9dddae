An order settles when the notice of the carrier's delivery ends, and an unaccepted order is cancelled
rules: A-3, A-6
after: bracket-made.story

when       | who   | action                    | result
+1 d       | Moe   | order.deliver order=three | ok
+1 s       | Mia   | order.confirm order=three | NOT_YOURS
+14 d - 1 s| clock | waits                     | runs order.periodEnds order=three; order.settled earned=13485
+1 s       | Cy    | order.confirm order=three | WRONG_STATUS
+1 s       | Cy    | order.place maker=Mia unitPrice=800 acceptBy=+1 d dueAt=+9 d
                     ... agreement={version=d2 currency=EUR quantity=1 inspectionFee=0 lateMax=1 d lateBpsPerDay=0
                     ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[]
                     ... unitStandards=[] activation=maker bond=0 arbiter=Arb arbiterFee=0
                     ... termsDigest=digest(terms) jurisdiction=DE market=EU} -> ordr late | ok
+1 d       | clock | waits                     | runs order.acceptanceEnds order=late; order.statusChanged status=CANCELLED
