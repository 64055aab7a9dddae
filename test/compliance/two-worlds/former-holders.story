What Mia does with goods that Sue and Cy once held. The first world has a where the text has <a~b>, and the second has b

when | who | action | result
# The same in both worlds. Sue supplies Mia. Cy buys some of the goods from Mia, and returns them.
+1 s | Sue | part.register currency=EUR parts=[{number=Board revision="" name="" unit=pcs}] -> vers board
     | and | lot.register class=PA12 unit=mg quantity=500 producedAt=@0 s digest=digest(sheet) -> lot powderStock
=    | Mia | part.register currency=EUR parts=[{number=Timer revision="" name="" unit=pcs}] -> vers timer
+1 s | Sue | part.share versions=[board] with=Mia mayMake=no
     | and | job.declare output={batch version=board quantity=24 number=B-2 scrap=0
             ... pieces={seed=digest(one) root=digest(root) serials={pattern prefix=S- start=1 digits=3 suffix=""}}} consumed=[] -> lot boards
     | and | shipment.despatch reference=P-1 receiver=Mia ssccs=[] until=@9 d items=[{lot lot=powderStock quantity=500}] -> ship powderShipment, lot powder
+1 s | Sue | shipment.despatch reference=S-1 receiver=Mia ssccs=[] until=@9 d items=[{lot lot=boards quantity=20}] -> ship inbound, lot box
+1 s | Mia | shipment.receive shipment=inbound differences=[]
     | and | shipment.receive shipment=powderShipment differences=[]
     | and | shipment.despatch reference=P-2 receiver=Cy ssccs=[] until=@9 d items=[{lot lot=box quantity=4}] -> ship outward, lot lent
+1 s | Cy  | shipment.receive shipment=outward differences=[]
     | and | shipment.despatch reference=P-3 receiver=Mia ssccs=[] until=@9 d items=[{lot lot=lent quantity=4}] -> ship homeward, lot returned
+1 s | Mia | shipment.receive shipment=homeward differences=[]

# Use, scrap, resale and quarantine. Only the second world uses up the lots.
+1 s | Mia | job.declare output={batch version=timer quantity=<2~9> number=T-1 scrap=0}
             ... consumed=[{lot=box quantity=<2~7>}, {lot=returned quantity=<1~2>}, {lot=powder quantity=<50~500>}] -> job timerJob, lot timers
     | and | job.declare output={batch version=timer quantity=3 number=<T-2~T-3> scrap=0} consumed=[] -> lot mistake
=    | Mia | lot.lose lot=box quantity=<1~3>
=    | Mia | lot.split lot=box quantities=[<3~6>] -> lot picked
+1 s | Mia | shipment.despatch reference=P-4 receiver=<Ben~Moe> ssccs=[] until=@9 d items=[{lot lot=picked quantity=<3~6>}] -> ship resoldShipment, lot resold
+1 s | <Ben~Moe> | shipment.receive shipment=resoldShipment differences=[]
=    | Mia | <lot.quarantine lot=returned~lot.lose lot=returned quantity=2>

# Only in the first world does the open batch replace a reversed one, and do the powder's failed goods move to a new lot.
=    | Mia | batch.reverse lot=mistake reason=Typo quantity=3 returned=[]
=    | Mia | job.declare output={batch version=timer quantity=<8~20> number=T-2 scrap=0} consumed=[] passport=open -> lot reissued
=    | Mia | lot.lose lot=<powder~timers> quantity=2
     | and | job.amend job=timerJob batch=timers reason=Typo added=[] returned=[{lot=<powder~box> quantity=1}]
     | and | lot.inspect lot=<powder~timers> verdict=FAIL reworked=[] digest=digest(report)
     | and | lot.restore lot=<powder~timers> reason=Found quantity=1
     | and | lot.count lot=powder reason=Found recorded=0 quantity=<5~0> surpluses=1

# Cy has the link of an outside delivery, and is offered some of it as a member. Another delivery differs.
+1 s | Mia | partner.record fingerprint=digest(key) partners=[{reference=digest(<valve~pump>) details=digest(<one~two>)}] copies=[]
     | and | delivery.send reference=D-1 partner=digest(<valve~pump>) token=digest(link) items=[{lot=reissued quantity=4}] -> lot delivered
     | and | delivery.send reference=<B-2~B-3> partner=digest(<valve~pump>) token=digest(other) items=[{lot=reissued quantity=<4~7>}] -> lot elsewhere
+1 s | Mia | shipment.despatch reference=D-1 receiver=Cy ssccs=[] until=@9 d items=[{lot lot=delivered quantity=3}] -> lot offered
=    | Mia | delivery.takeBack items=[{lot=elsewhere quantity=<1~7>}] reason=Unwanted

# The former holders probe with transactions, and preview them.
=    | Sue | lot.split lot=box quantities=[5] | REFUSED
=    | Sue | lot.withdraw lot=powder | REFUSED
=    | Sue | job.declare output={batch version=board quantity=1 number=B-3 scrap=0} consumed=[{lot=powder quantity=100}] | REFUSED
=    | Sue | shipment.despatch reference=S-2 receiver=Cy ssccs=[] until=@9 d items=[{lot lot=box quantity=5}] | REFUSED
=    | Cy  | lot.release lot=returned | REFUSED
=    | Cy  | lot.split lot=returned quantities=[3] | REFUSED
=    | Sue | lot.inspect lot=box verdict=FAIL reworked=[] digest=digest(report) | REFUSED
=    | Sue | lot.restore lot=box reason=Found quantity=2 | REFUSED
=    | Sue | lot.count lot=box reason=Found recorded=0 quantity=1 | REFUSED
=    | Sue | batch.reverse lot=box reason=Typo quantity=5 returned=[] | REFUSED
=    | Sue | shipment.adjust shipment=inbound purpose=raise reference=S-2 reason=Typo reopens=no until=@9 d items=[{item=0 quantity=5}] | REFUSED
=    | Cy  | delivery.takeBack items=[{lot=delivered quantity=1}] reason=Unwanted | REFUSED
=    | Cy  | shipment.despatch reference=S-2 receiver=Ben ssccs=[] until=@9 d items=[{lot lot=delivered quantity=1}] | REFUSED
=    | Max | lot.lose lot=box quantity=5 | REFUSED
+1 s | Ada | pay.transfer to=Max currency=EUR amount=1
