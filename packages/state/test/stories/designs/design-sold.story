A design is sold on the terms the buyer saw, and its author keeps the royalties
rules: D-7
after: designs.story
times: due = @2 d

when       | who    | action                                        | result
+1 s       | Ben    | design.offer design=strong to=Cy price={currency=EUR amount=400} until=due | ok; design.offered to=Cy
+1 s       | Ben    | design.reprice version=d2 price=100           | WRONG_STATUS
+1 s       | Ben    | design.rescind design=strong                  | ok; design.rescinded by=Ben
+1 s       | Ben    | design.reprice version=d2 price=100           | ok
+1 s       | Ben    | design.offer design=strong to=Cy price={currency=EUR amount=400} until=due | ok
+1 s       | Cy     | design.accept design=strong head=d2 current=1 price={currency=EUR amount=300} | TERMS_CHANGED
+1 s       | Cy     | design.accept design=strong head=d2 current=1 price={currency=EUR amount=400} | ok;
                      ... pay.transferred from=Cy to=Ben amount=400; design.accepted from=Ben to=Cy
           | expect | version d2 authors=[{payee=Ben bps=10000}]    |
+1 s       | Ben    | design.retire version=d2                      | NOT_YOURS
+1 s       | Cy     | design.offer design=strong to=Ben until=due   | ok
due + 1 ns | Ben    | design.accept design=strong head=d2 current=1 | runs design.offerExpires design=strong; NOT_YOURS
           | expect | design strong owner=Cy                        |
           | expect | designOffer strong absent                     |
