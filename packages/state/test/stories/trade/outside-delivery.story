A company delivers to a customer outside the network, takes some goods back, and offers the rest when the customer joins
rules: OP-1, OP-3, OP-4, OP-5, OP-6
participants: Reg registrar, Sue supplier, Cy no role

when | who | action | result
+1 s | Sue | part.register currency=EUR parts=[{number=R100K revision="" name="" unit=pcs}] -> vers part | ok
+1 s | Sue | lot.import rows=[{version=part quantity=500 number=A077 isQuarantined=no}] -> lot reel | ok
+1 s | Sue | partner.record fingerprint=digest(list) partners=[{reference=digest(Nord) details=digest(name)}] copies=[] | ok
+1 s | Sue | delivery.send reference=DN-1 partner=digest(Nord) token=digest(one) items=[{lot=reel quantity=100}] -> lot sent | ok
+1 s | Sue | delivery.replaceLink reference=DN-1 token=digest(two) | ok
+1 s | Sue | delivery.takeBack items=[{lot=sent quantity=30}] reason=Unused | ok
+1 s | Sue | shipment.despatch reference=DN-1 receiver=Cy ssccs=[] until=@9 d items=[{lot lot=sent quantity=70}] -> ship offer | ok
+1 s | Cy  | shipment.receive shipment=offer differences=[] | ok
+1 s | Sue | delivery.takeBack items=[{lot=sent quantity=1}] reason=Again | QUANTITY_EXCEEDED
