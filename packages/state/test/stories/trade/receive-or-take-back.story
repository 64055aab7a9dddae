When a shipment is received and taken back in the same nanosecond, the first transaction wins
rules: B-3, L-5
participants: Mia maker and supplier, Cy no role, Otto maker
balances: Cy 100
times: due = @1 d

when       | who    | action                                                           | result
@1 h       | Mia    | lot.register class=PA12 unit=mg quantity=10 producedAt=@1 h digest=digest(a) -> lot sack | ok
=          | Mia    | lot.register class=PA12 unit=mg quantity=10 producedAt=@1 h digest=digest(a) -> lot drum | ok
+1 s       | Mia    | shipment.despatch reference=S-1 receiver=Cy ssccs=[] until=due items=[{lot lot=sack quantity=10}] price={currency=EUR amounts=[60]} -> ship oneShipment, lot one |
           | and    | shipment.despatch reference=S-2 receiver=Cy ssccs=[] until=due items=[{lot lot=drum quantity=10}] price={currency=EUR amounts=[60]} -> ship twoShipment, lot two | ok
due - 1 ns | Cy     | shipment.receive shipment=oneShipment differences=[] price={currency=EUR amount=60}    | ok; pay.transferred amount=60
=          | Mia    | shipment.takeBack shipment=oneShipment reason=Mistake | WRONG_STATUS
=          | Mia    | shipment.takeBack shipment=twoShipment reason=Mistake | ok; shipment.takenBack by=Mia
=          | Cy     | shipment.receive shipment=twoShipment differences=[] price={currency=EUR amount=60}    | WRONG_STATUS
           | expect | balance Cy EUR free=40                                           |
           | expect | lot one owner=Cy status=OPEN                                     |
           | expect | lot two owner=Mia status=OPEN                                    |
