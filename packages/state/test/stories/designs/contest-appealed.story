An owner cannot escape a ruling by appealing when there is no second arbiter
rules: D-8, AR-1
after: designs.story

when  | who    | action                                                                 | result
# Backup is Cy's affiliate, so no arbiter is left for the appeal.
+1 s  | Cy     | participant.affiliate participant=Cy other=Backup consent={until=@2 d signature=consent(Cy, Backup, @2 d)} | ok
+1 s  | Cy     | design.contest version=d2 bond=1000 reason=digest(my drawing)          | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed arbiter=Arb
+1 s  | Arb    | design.resolve version=d2 upheld=yes reason=digest(a copy)           | ok
+1 s  | Cy     | design.appeal version=d2 reason=digest(none)                           | NOT_YOURS
+1 s  | Ben    | design.appeal version=d2 reason=digest(it is mine)                     | ok; arbiter.drawStarted filer=Ben respondent=Cy
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.drawStarted
      | expect | version d2 status=CONTESTED                                            |
+30 d | clock  | waits                                                                  | runs design.contestLapses version=d2; design.contestUpheld
      | expect | version d2 status=RETIRED confirmedAuthors=[Cy]                        |
