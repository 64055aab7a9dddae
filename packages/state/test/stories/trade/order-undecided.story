If neither arbiter rules, the buyer pays for the units it received
rules: A-7
after: bracket-made.story

when  | who    | action                                                   | result
+1 d  | Moe    | unit.offer unit=b1 what=custody to=Cy until=+9 d         | ok
+1 s  | Cy     | unit.accept unit=b1 what=custody                         | ok
+1 s  | Moe    | order.deliver order=three                                | ok
+1 s  | Cy     | order.note order=three digest=digest(two are missing)    | ok; order.noted by=Cy
=     | Cy     | order.dispute order=three digest=digest(two are missing) | ok
+14 d | clock  | waits                                                    | runs order.periodEnds order=three; order.reassigned
+14 d | clock  | waits                                                    | runs order.periodEnds order=three;
                 ... order.settled units=1 voided=2 gross=4999 earned=4495
      | expect | unit b1 owner=Cy royalty=PAID status=LIVE                |
      | expect | unit b2 owner=Mia royalty=DUE status=MADE                |
      | expect | balance Mia EUR free=6495 held=0                         |
