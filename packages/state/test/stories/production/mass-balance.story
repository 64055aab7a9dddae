The mass balance holds when a lot is split, merged and partly lost
rules: B-1, B-2
after: certified-supplier.story

when  | who    | action                                                                   | result
first | Sue    | lot.register class=PA12 unit=mg quantity=100 programme=powder producedAt=first digest=digest(a) -> lot barrel
                 ... | ok
+1 s  | Otto   | certificate.issue subject={lot id=barrel} standard=iso verdict=FAIL values=[] digest=digest(r) -> cert wet | ok
+1 s  | Sue    | lot.split lot=barrel quantities=[30, 71]                                 | QUANTITY_EXCEEDED free=100 quantity=101
+1 s  | Sue    | lot.split lot=barrel quantities=[30, 0]                                  | QUANTITY_ZERO
+1 s  | Mia    | lot.split lot=barrel quantities=[30]                                     | NOT_YOURS
+1 s  | Sue    | lot.split lot=barrel quantities=[30, 45] -> lot small, lot large         | ok; lot.split part=small quantity=30;
                 ... lot.split part=large quantity=45
      | expect | lot barrel registered=100 left=25 moved=75 status=OPEN                   |
      | expect | lot small registered=30 parents=[barrel] programme=powder |
+1 s  | Sue    | lot.lose lot=barrel quantity=25                                          | ok; lot.lost quantity=25
      | expect | lot barrel left=0 lost=25 status=EXHAUSTED                               |
+1 s  | Sue    | lot.merge lots=[small, barrel] digest=digest(m)                          | WRONG_STATUS
+1 s  | Sue    | lot.merge lots=[small, large] digest=digest(m) -> lot whole              | ok; lot.merged lot=whole quantity=75
      | expect | lot whole left=75                                         |
      | expect | lot small left=0 moved=30 status=EXHAUSTED                               |
# Losses do not restore the programme's capacity.
      | expect | programme powder used=100                                                |
