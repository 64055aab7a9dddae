A maker that delivers nothing forfeits its bond, and the buyer is refunded in full
rules: A-10
after: bracket-ordered.story
times: over = @40 d

when        | who    | action                           | result
over - 1 ns | clock  | waits                            | nothing
+1 ns       | clock  | waits                            | runs order.periodEnds order=three; order.statusChanged status=OVERDUE
            | expect | licence ten reserved=0 used=0    |
# The bond of 1,000 includes 600 for the arbiter's fee, which returns to Mia.
+14 d       | clock  | waits                            | runs order.periodEnds order=three; order.settled units=0 forfeited=400
            | expect | balance Cy EUR free=30400 held=0 |
            | expect | balance Mia EUR free=1600 held=0 |
