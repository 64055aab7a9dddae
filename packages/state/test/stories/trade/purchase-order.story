A supplier buys stock outside the network and fills a purchase order, and only the accepted goods are paid for
rules: PO-1, PO-3, PO-5, PO-6, SH-2, SH-3, SH-4, SH-5
participants: Reg registrar, Sue supplier, Moe carrier, Cy no role
balances: Cy 1000
times: due = @10 d

when  | who    | action | result
+1 s  | Sue    | part.register currency=EUR parts=[{number=R100K revision="" name="" unit=pcs}] -> vers part | ok
+1 s  | Sue    | purchase.create reference=S-1 outsideSupplier=digest(Acme) currency=USD payment={outside}
                 ... lines=[{version=part quantity=500 dueAt=due received=0}] -> pord supply | ok
+1 s  | Sue    | purchase.receive purchase=supply deliveries=[{line=0 quantity=500 number=A077}] -> lot reel | ok; purchase.ended status=COMPLETED
+1 s  | Cy     | purchase.create reference=PO-1 supplier=Sue currency=EUR payment={outside}
                 ... lines=[{version=part quantity=1 dueAt=due received=0}] -> pord small | ok
+1 s  | Sue    | purchase.cancel purchase=small | ok
+1 s  | Cy     | purchase.create reference=PO-2 supplier=Sue currency=EUR payment={receipt}
                 ... lines=[{version=part quantity=100 dueAt=due price={amount=1 per=2} received=0}] -> pord large | ok
+1 s  | Sue    | purchase.confirm purchase=large | ok
+1 s  | Sue    | purchase.propose purchase=large revision=0 change={lines=[{version=part quantity=200 dueAt=due price={amount=1 per=2}}]} | ok
+1 s  | Cy     | purchase.agree purchase=large revision=1 | ok
+1 s  | Sue    | shipment.despatch reference=DN-1 receiver=Cy order=large ssccs=[] until=due items=[{lot lot=reel line=0 quantity=120}]
                 ... logger={key=key(logger) limits=[{measure=temperature min=2000 max=8000}]} -> ship first | ok
+1 s  | Sue    | shipment.handOver shipment=first carrier=Moe | ok
@1 d  | Moe    | shipment.reportBreach shipment=first measure=temperature value=9500 at=@1 d signature=breach(logger, first, @1 d, 9500) | ok
+1 s  | Cy     | shipment.receive shipment=first differences=[{item=0 missing=5 damaged=15 rejected=0 acknowledged=1}] | ok; pay.transferred amount=50
+1 s  | Sue    | shipment.despatch reference=DN-2 receiver=Cy order=large ssccs=[] until=due items=[{lot lot=reel line=0 quantity=100}] -> ship second | ok
+1 s  | Cy     | shipment.allowReversal shipment=second | ok
@11 d | Cy     | purchase.close purchase=large | ok
+1 s  | Sue    | shipment.takeBack shipment=second | ok
      | expect | balance Cy EUR free=950 |
+1 s  | Sue    | shipment.despatch reference=DN-3 receiver=Cy ssccs=[] until=@12 d items=[{lot lot=reel quantity=1}]
                 ... logger={key=key(logger) limits=[{measure=temperature min=2000 max=8000}]} -> ship third | ok
+1 s  | Sue    | shipment.takeBack shipment=third reason=Mistake | ok; recall.marked cause=readings
@15 d | clock  | waits | runs shipment.readingsEnd; recall.cleared
