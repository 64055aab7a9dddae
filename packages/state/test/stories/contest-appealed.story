An appealed ruling needs a second arbiter, and a payee is shown as an author only after it has agreed
rules: D-8, D-11, AR-1
after: designs.story

when  | who    | action                                                                 | result
# Backup is Cy's affiliate, so no arbiter is left for the appeal, and the first ruling is not confirmed.
+1 s  | Cy     | participant.affiliate participant=Cy other=Backup consent={until=@2 d signature=consent(Cy, Backup, @2 d)} | ok
+1 s  | Cy     | design.contest version=d2 bond=1000 reason=digest(my drawing)          | ok
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; arbiter.appointed arbiter=Arb
+1 s  | Arb    | design.resolve version=d2 upheld=yes reason=digest(a favour)           | ok
+1 s  | Cy     | design.appeal version=d2 reason=digest(none)                           | NOT_YOURS
+1 s  | Ben    | design.appeal version=d2 reason=digest(it is mine)                     | ok; arbiter.drawStarted filer=Ben respondent=Cy
+3 d  | clock  | waits                                                                  | runs design.contestLapses version=d2; design.contestLapsed
+1 s  | Ben    | design.assign version=d2 to=Mia                                        | ok
      | expect | version d2 status=LIVE confirmedAuthors=[Ben]                          | 
+1 s  | Mia    | design.confirm version=d2                                              | ok; design.authorConfirmed author=Mia
      | expect | version d2 confirmedAuthors=[Ben, Mia]                                 | 
