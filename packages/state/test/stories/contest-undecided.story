A contest that two arbiters in turn leave undecided returns the bond, and only that contester's next bond doubles
rules: D-8
after: designs.story

when  | who    | action                                                        | result
+1 s  | Cy     | design.contest version=d2 bond=1000 reason=digest(my drawing) | ok
+30 d | clock  | waits                                                         | runs design.contestLapses version=d2; design.contestReassigned
      | expect | version d2 status=CONTESTED                                   |
+30 d | clock  | waits                                                         | runs design.contestLapses version=d2; design.contestLapsed contester=Cy bond=1000
      | expect | balance Cy EUR free=10000 held=0                              |
      | expect | version d2 status=LIVE dismissals=0                           |
+1 s  | Cy     | design.contest version=d2 bond=1999 reason=digest(my drawing) | BOND_TOO_LOW min=2000
+1 s  | Mia    | design.contest version=d2 bond=1000 reason=digest(my sketch)  | ok
