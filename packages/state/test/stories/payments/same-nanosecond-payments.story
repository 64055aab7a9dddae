Payments in the same nanosecond execute in transaction order
rules: L-22, L-5
participants: Mia maker, Cy no role, Otto maker
balances: Mia 100

when | who    | action                                       | result
@1 h | Cy     | pay.transfer to=Otto currency=EUR amount=100 | INSUFFICIENT_FUNDS free=0
=    | Mia    | pay.transfer to=Cy currency=EUR amount=100   | ok
=    | Cy     | pay.transfer to=Otto currency=EUR amount=100 | ok
=    | Otto   | pay.transfer to=Mia currency=EUR amount=101  | INSUFFICIENT_FUNDS free=100
=    | Otto   | pay.transfer to=Mia currency=EUR amount=100  | ok
=    | Mia    | pay.transfer to=Mia currency=EUR amount=1    | SAME_PARTY
=    | Mia    | pay.transfer to=Cy currency=EUR amount=0     | AMOUNT_ZERO
     | expect | balance Mia EUR free=100                     |
     | expect | balance Cy EUR free=0 held=0                 |
