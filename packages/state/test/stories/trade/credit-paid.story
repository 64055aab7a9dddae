A supplier that has sold its receivable pays a credit towards the invoice, and then to the buyer
rules: RT-7
after: goods-returned.story

when  | who    | action | result
+1 s  | Cy     | pay.transfer to=Sue currency=EUR amount=200 | ok
+1 s  | Cy     | purchase.create reference=PO-2 supplier=Sue currency=EUR payment={invoice terms={period=30 d lateInterest={bpsPerYear=0 capBps=0}}}
                 ... lines=[{version=part quantity=100 dueAt=due price={amount=2 per=1} received=0}] -> pord more | ok
+1 s  | Sue    | purchase.confirm purchase=more | ok
+1 s  | Sue    | shipment.despatch reference=DN-2 receiver=Cy order=more ssccs=[] until=due items=[{lot lot=reel line=0 quantity=100}] -> ship second | ok
+1 s  | Cy     | shipment.receive shipment=second differences=[] -> inv bill, rcv claim | ok
+1 s  | Sue    | receivable.offer receivable=claim to=Reg amount=200 price=0 hasRecourse=no until=due | ok
+1 s  | Reg    | receivable.accept receivable=claim from=Sue amount=200 price=0 hasRecourse=no | ok
+1 s  | Cy     | invoice.pay invoice=bill amount=50 | ok
+1 s  | Sue    | credit.issue shipment=second reference=CN-2 reason=Late basis={price amount=100} | ok; invoice.funded amount=100
+1 s  | Sue    | credit.issue shipment=second reference=CN-3 reason=Rust basis={price amount=80} | ok; invoice.closed status=PAID
      | expect | balance Cy EUR free=780 |
      | expect | balance Reg EUR free=200 |
