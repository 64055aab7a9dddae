A lot and its payment are exchanged atomically, up to and including the offer's deadline
rules: B-3, L-22, L-5
after: certified-supplier.story
times: due = @2 d

when  | who    | action                                                                 | result
first | Sue    | lot.register class=PA12 unit=mg quantity=100 producedAt=first digest=digest(a) -> lot barrel | ok
+1 s  | Sue    | lot.offer lot=barrel to=Sue until=due                                  | SAME_PARTY
+1 s  | Sue    | lot.offer lot=barrel to=Mia price={currency=EUR amount=600} until=due  | ok; lot.offered to=Mia until=due
+1 s  | Sue    | lot.split lot=barrel quantities=[1]                                    | WRONG_STATUS
+1 s  | Mia    | lot.accept lot=barrel quantity=100 price={currency=EUR amount=500}     | TERMS_CHANGED
+1 s  | Cy     | lot.accept lot=barrel quantity=100 price={currency=EUR amount=600}     | NOT_YOURS
due   | Mia    | lot.accept lot=barrel quantity=100 price={currency=EUR amount=600}     | ok; pay.transferred from=Mia to=Sue amount=600;
                 ... lot.accepted from=Sue to=Mia
      | expect | lot barrel owner=Mia status=OPEN transferred=yes offer=none            |
      | expect | balance Sue EUR free=600                                               |
# Sue has only 600, so neither the money nor the lot moves.
+1 s  | Mia    | lot.offer lot=barrel to=Sue price={currency=EUR amount=601} until=@3 d | ok
+1 s  | Sue    | lot.accept lot=barrel quantity=100 price={currency=EUR amount=601}     | INSUFFICIENT_FUNDS
      | expect | lot barrel owner=Mia status=OFFERED                                    |
@3 d  | clock  | waits                                                                  | runs lot.offerExpires lot=barrel; lot.offerLapsed
+1 ns | Sue    | lot.accept lot=barrel quantity=100 price={currency=EUR amount=601}     | NOT_YOURS
      | expect | lot barrel owner=Mia status=OPEN                                       |
