When an offer is accepted and rescinded in the same nanosecond, the first transaction wins
rules: B-3, L-5
participants: Mia maker and supplier, Cy no role, Otto maker
balances: Cy 100
times: due = @1 d

when       | who    | action                                                           | result
@1 h       | Mia    | lot.register class=PA12 unit=mg quantity=10 producedAt=@1 h digest=digest(a) -> lot one | ok
=          | Mia    | lot.register class=PA12 unit=mg quantity=10 producedAt=@1 h digest=digest(a) -> lot two | ok
+1 s       | Mia    | lot.offer lot=one to=Cy price={currency=EUR amount=60} until=due |
           | and    | lot.offer lot=two to=Cy price={currency=EUR amount=60} until=due | ok
due - 1 ns | Cy     | lot.accept lot=one quantity=10 price={currency=EUR amount=60}    | ok; pay.transferred amount=60
=          | Mia    | lot.rescind lot=one                                              | NOT_YOURS
=          | Mia    | lot.rescind lot=two                                              | ok; lot.rescinded by=Mia
=          | Cy     | lot.accept lot=two quantity=10 price={currency=EUR amount=60}    | NOT_YOURS
# Neither offer left a timer behind.
due        | clock  | waits                                                            | nothing
           | expect | balance Cy EUR free=40                                           |
           | expect | lot one owner=Cy status=OPEN                                     |
           | expect | lot two owner=Mia status=OPEN                                    |
