A transaction executes at most once, and only within its validity window
rules: L-3, L-4
participants: Mia maker, Cy no role
balances: Mia 100
times: start = @1 h

when          | who                                                  | action                                      | result
start         | Mia                                                  | pay.transfer to=Cy currency=EUR amount=1    | ok
+1 s          | Mia timestamp start                                  | pay.transfer to=Cy currency=EUR amount=2    | REPLAYED
# A refused transaction also uses up its timestamp.
+1 s          | Mia timestamp start + 1 ns                           | pay.transfer to=Cy currency=EUR amount=1000 | INSUFFICIENT_FUNDS
+1 s          | Mia timestamp start + 1 ns                           | pay.transfer to=Cy currency=EUR amount=3    | REPLAYED
+1 s          | Mia timestamp +30 s                                  | pay.transfer to=Cy currency=EUR amount=4    | ok
=             | Mia timestamp +30 s 1 ns                             | pay.transfer to=Cy currency=EUR amount=5    | NOT_YET_VALID
=             | Mia timestamp +1 ns valid until +4 min 2 ns          | pay.transfer to=Cy currency=EUR amount=5    | VALID_TOO_LONG
=             | Mia on chain other-0123456789abcdef                  | pay.transfer to=Cy currency=EUR amount=5    | WRONG_CHAIN
start + 2 min | Mia timestamp start + 2 ns valid until start + 2 min | pay.transfer to=Cy currency=EUR amount=6    | ok
+1 ns         | Mia timestamp start + 3 ns valid until start + 2 min | pay.transfer to=Cy currency=EUR amount=7    | EXPIRED
              | expect                                               | balance Cy EUR free=11                      |
