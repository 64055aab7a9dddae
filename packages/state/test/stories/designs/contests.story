Contesting a version requires a bond, and an arbiter decides or the contest lapses
rules: D-8
after: designs.story

when  | who    | action                                                                | result
# The roster has two arbiters. Backup becomes Cy's affiliate, so Arb is chosen.
+1 s  | Cy     | participant.affiliate participant=Cy other=Backup consent={until=@2 d signature=consent(Cy, Backup, @2 d)}
                 ... | ok
+1 s  | Cy     | design.contest version=d2 bond=999 reason=digest(my drawing)          | BOND_TOO_LOW min=1000
+1 s  | Cy     | design.contest version=d2 bond=1000 reason=digest(my drawing)         | ok; design.contested contester=Cy
      | expect | version d2 status=CONTESTED                                           |
      | expect | balance Cy EUR free=9000 held=1000                                    |
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed arbiter=Arb
+1 s  | Arb    | design.resolve version=d2 upheld=no reason=digest(another one)        | ok; design.contestRuled by=Arb
+14 d | clock  | waits                                                                  | runs design.contestLapses version=d2; design.contestDismissed by=Arb bond=1000
      | expect | version d2 status=LIVE dismissals=1                                   |
+1 s  | Cy     | design.contest version=d2 bond=2000 reason=digest(my drawing)         | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed arbiter=Arb
# No second arbiter is independent of Cy, so the contest ends and Cy gets the bond back.
+30 d | clock  | waits                                                                 | runs design.contestLapses version=d2;
                 ... design.contestLapsed contester=Cy bond=2000
      | expect | balance Ben EUR free=0                                                |
+1 s  | Cy     | design.contest version=d2 bond=4000 reason=digest(the notary's copy)  | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed arbiter=Arb
+1 s  | Arb    | design.resolve version=d2 upheld=yes reason=digest(it is older)       | ok
      | expect | version d2 status=CONTESTED                                            | 
+14 d | clock  | waits                                                                  | runs design.contestLapses version=d2; design.contestUpheld contester=Cy amount=4000
      | expect | version d2 status=RETIRED wrongful=yes authors=[{payee=Cy bps=10000}] |
      | expect | balance Cy EUR free=9000 held=0                                       |
