A buyer returns goods, and the supplier's credit notes reduce the invoice
rules: RT-1, RT-3, RT-6, RT-7
participants: Reg registrar, Sue supplier, Cy no role
balances: Cy 1000
times: due = @10 d

when  | who    | action | result
+1 s  | Sue    | part.register currency=EUR parts=[{number=R100K revision="" name="" unit=pcs}] -> vers part | ok
+1 s  | Sue    | lot.import rows=[{version=part quantity=500 number=A077 isQuarantined=no}] -> lot reel | ok
+1 s  | Cy     | purchase.create reference=PO-1 supplier=Sue currency=EUR payment={invoice terms={period=30 d lateInterest={bpsPerYear=0 capBps=0}}}
                 ... lines=[{version=part quantity=100 dueAt=due price={amount=2 per=1} received=0}] -> pord supply | ok
+1 s  | Sue    | purchase.confirm purchase=supply | ok
+1 s  | Sue    | shipment.despatch reference=DN-1 receiver=Cy order=supply ssccs=[] until=due items=[{lot lot=reel line=0 quantity=100}] -> ship first | ok
+1 s  | Cy     | shipment.receive shipment=first differences=[] | ok; invoice.issued amount=200
+1 s  | Cy     | shipment.adjust shipment=first purpose=return reference=RMA-1 reason=Cracked reopens=no until=due items=[{item=0 quantity=20 credit=40}] -> ship back | ok
+1 s  | Sue    | shipment.receive shipment=back differences=[] price={currency=EUR amount=40} credited=0 | ok; receivable.credited amount=40
+1 s  | Sue    | credit.issue shipment=first reference=CN-1 reason=Late basis={price amount=161} | CREDIT_EXCEEDED
+1 s  | Sue    | credit.issue shipment=first reference=CN-1 reason=Late basis={price amount=160} | ok; invoice.closed status=PAID
      | expect | balance Cy EUR free=1000 |
