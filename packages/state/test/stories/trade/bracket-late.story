A delivery 2.3 days late counts as three days, so the buyer gets 3% of the price back
rules: A-6, A-9
after: bracket-made.story

when                 | who    | action                                           | result
due + 2 d 7 h 12 min | Moe    | unit.offer unit=b1 what=custody to=Cy until=+9 d | ok
=                    | Moe    | unit.offer unit=b2 what=custody to=Cy until=+9 d | ok
=                    | Moe    | unit.offer unit=b3 what=custody to=Cy until=+9 d | ok
+1 d                 | Cy     | unit.accept unit=b1 what=custody                 | ok
=                    | Cy     | unit.accept unit=b2 what=custody                 | ok
=                    | Cy     | unit.accept unit=b3 what=custody                 | ok; order.statusChanged status=DELIVERED
# The maker can dispute the penalty, so the confirmation is only a proposal.
+1 d                 | Cy     | order.confirm order=three                        | ok; order.proposed by=Cy
+2 d                 | clock  | waits                                            | runs order.periodEnds order=three; order.settled penalty=450 earned=13035
                     | expect | balance Cy EUR free=14253 held=0                 |
                     | expect | balance Mia EUR free=15035 held=0                |
                     | expect | balance Ada EUR free=348                         |
