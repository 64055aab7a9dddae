The operations of a transaction take effect together or not at all
rules: L-5, L-6
participants: Mia maker and supplier, Cy no role
balances: Mia 100

when | who    | action                                           | result
+1 s | Mia    | lot.register class=PA12 unit=mg quantity=100 producedAt=@1 s digest=digest(a) -> lot barrel | ok
+1 s | Mia    | pay.transfer to=Cy currency=EUR amount=40        |
     | and    | lot.split lot=barrel quantities=[30]             |
     | and    | pay.transfer to=Cy currency=EUR amount=61        | INSUFFICIENT_FUNDS free=60
     | expect | balance Mia EUR free=100                         |
     | expect | lot barrel left=100 moved=0                      |
# An operation can use an entity created earlier in the same transaction.
+1 s | Mia    | lot.split lot=barrel quantities=[30] -> lot part | lot.split part=part
     | and    | lot.quarantine lot=part                          | lot.quarantined lot=part
     | and    | pay.transfer to=Cy currency=EUR amount=100       | pay.transferred amount=100
     | expect | lot part status=QUARANTINED left=30              |
