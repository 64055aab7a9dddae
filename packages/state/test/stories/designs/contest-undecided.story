A contest that two arbiters in turn leave undecided returns the bond, and only that contester's next bond doubles
rules: D-8, AR-2
after: designs.story

when  | who    | action                                                        | result
+1 s  | Cy     | design.contest version=d2 bond=1000 reason=digest(my drawing) | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.drawn respondent=Ben
+1 s  | Cy     | arbiter.reject case={contest id=d2}                                    | NOT_YOURS
+1 s  | Ben    | arbiter.reject case={contest id=d2}                                    | ok; arbiter.rejected
+1 s  | Ben    | arbiter.reject case={contest id=d2}                                    | DUPLICATE
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed
+30 d | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.drawStarted
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed
      | expect | version d2 status=CONTESTED                                            | 
+30 d | clock  | waits                                                                  | runs design.contestLapses version=d2; design.contestLapsed contester=Cy bond=1000
      | expect | balance Cy EUR free=10000 held=0                              |
      | expect | version d2 status=LIVE dismissals=0                           |
+1 s  | Cy     | design.contest version=d2 bond=1999 reason=digest(my drawing) | BOND_TOO_LOW min=2000
+1 s  | Mia    | design.contest version=d2 bond=1000 reason=digest(my sketch)  | ok
