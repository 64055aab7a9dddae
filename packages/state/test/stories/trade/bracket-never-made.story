A maker that delivers nothing forfeits its bond, and the buyer is refunded in full
rules: A-10
after: bracket-ordered.story
times: over = @40 d

when        | who    | action                           | result
# Opening a job shows that Mia was ready to start, so no arbiter is needed (A-11).
+1 s        | Mia    | job.open purpose={order order=three} machine=press lots=[] quantity=3 settingsDigest=digest(settings)
                       ... dueBy=@9 d -> job run        | ok
+1 s        | Mia    | job.abort job=run                | ok
over - 1 ns | clock  | waits                            | nothing
+1 ns       | clock  | waits                            | runs order.productionEnds order=three; order.statusChanged status=CANCELLED
            | expect | balance Cy EUR free=31000 held=0 |
            | expect | balance Mia EUR free=1000 held=0 |
            | expect | licence ten reserved=0 used=0    |
