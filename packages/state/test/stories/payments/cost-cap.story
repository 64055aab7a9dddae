A server's transaction cannot cost more than its cap
rules: I-21
participants: Cy no role, Mia maker, Max maker
balances: Cy 1000

when | who        | action                                     | result
+1 s | Cy         | delegation.invite to=Mia roles=[integration] limit={currency=EUR amount=500} period=1 d until=+365 d -> dlgt server | ok
+1 s | Mia        | delegation.accept from=Cy delegation=server | ok
+1 s | Mia for Cy | pay.cap cost={currency=EUR amount=59}      | COST_ABOVE_CAP amount=60
     | and        | pay.transfer to=Max currency=EUR amount=60 |
+1 s | Mia for Cy | pay.transfer to=Max currency=EUR amount=60 | COST_ABOVE_CAP amount=60
     | and        | pay.cap cost={currency=USD amount=60}      |
+1 s | Mia for Cy | pay.transfer to=Max currency=EUR amount=60 | ok
     | and        | pay.cap cost={currency=EUR amount=60}      |
     | expect     | balance Cy EUR free=940                    |
