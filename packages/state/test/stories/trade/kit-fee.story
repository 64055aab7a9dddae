Only a kit's author can change its fee, and existing orders are not affected
rules: D-9, A-2
after: bracket-ordered.story

when | who    | action                        | result
+1 s | Mia    | kit.reprice kit=quick fee=900 | NOT_YOURS
+1 s | Otto   | kit.reprice kit=quick fee=900 | ok; kit.repriced fee=900 feeSeq=2
     | expect | order three status=ACCEPTED   |
+1 s | Otto   | kit.retire kit=quick          | ok; kit.retired
+1 s | Otto   | kit.retire kit=quick          | WRONG_STATUS
