A lot and its price are exchanged atomically
rules: B-3, L-22, L-5
after: certified-supplier.story
times: due = @2 d

when  | who    | action | result
first | Sue    | lot.register class=PA12 unit=mg quantity=100 producedAt=first digest=digest(a) -> lot stock | ok
+1 s  | Sue    | shipment.despatch reference=S-1 receiver=Mia ssccs=[] until=due items=[{lot lot=stock quantity=100}]
      ... price={currency=EUR amounts=[600]} -> ship sale, lot barrel | ok
+1 s  | Sue    | lot.split lot=barrel quantities=[1] | WRONG_STATUS
+1 s  | Mia    | shipment.receive shipment=sale differences=[] price={currency=EUR amount=500} | TERMS_CHANGED
+1 s  | Cy     | shipment.receive shipment=sale differences=[] price={currency=EUR amount=600} | NOT_YOURS
due   | Mia    | shipment.receive shipment=sale differences=[] price={currency=EUR amount=600} | ok; pay.transferred from=Mia to=Sue amount=600
      | expect | lot barrel owner=Mia status=OPEN transferred=yes |
      | expect | balance Sue EUR free=600 |
# Sue has only 600, so neither the money nor the lot moves.
+1 s  | Mia    | shipment.despatch reference=S-1 receiver=Sue ssccs=[] until=@3 d items=[{lot lot=barrel quantity=100}]
      ... price={currency=EUR amounts=[601]} -> ship resale, lot unsold | ok
+1 s  | Sue    | shipment.receive shipment=resale differences=[] price={currency=EUR amount=601} | INSUFFICIENT_FUNDS
@4 d  | Mia    | shipment.takeBack shipment=resale | ok
      | expect | lot unsold owner=Mia status=OPEN |
