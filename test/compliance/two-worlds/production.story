Mia's production in two worlds. The first has a where the text has <a~b>, and the second has b

when | who     | action | result
# The same in both worlds. Nova is a customer, and Max is a rival.
+1 s | Reg     | participant.admit key=key(Nova) digest=digest(Nova) country=DE
                 ... proof=possession(participant, Nova, digest(Nova), profile(none, DE), Reg) -> acct Nova
=    | Reg     | participant.grant participant=Mia role=designer
     | and     | participant.grant participant=Moe role=supplier
     | and     | gtin.confirmPrefix prefix="9521234" holder=Mia predecessors=[]
=    | Std     | standard.publish code="ISO 9001" version=2015 digest=digest(text) auditMaxAge=180 d -> stnd iso
=    | Ada     | pay.transfer to=Mia currency=EUR amount=50000
     | and     | design.claim claim=claim(Ada, bracket, salt)
=    | Mia     | machine.register type=fabricator model=P400 serial=A1 site="" region="" tags=[] key=key(printer)
                 ... proof=possession(machine, printer, Mia) -> mach printer
     | and     | machine.register type=instrument model=CMM serial=A2 site="" region="" tags=[] key=key(gauge)
                 ... proof=possession(machine, gauge, Mia) -> mach gauge
     | and     | design.claim claim=claim(Mia, <valve~pump>, secret salt)
+1 s | clock   | waits | nothing
+1 s | Std     | accreditation.grant standard=iso holder=Aud office=auditor until=@900 d
     | and     | accreditation.grant standard=iso holder=Otto office=lab until=@900 d
=    | Aud     | machine.calibrate machine=gauge standard=iso until=@365 d digest=digest(report)
=    | Ada     | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                 ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                 ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=100 bill=[{item={class class=PA12 unit=mg} min=1 max=90 per=1 isOptional=no isInstalled=no}]
                 ... characteristics=[{code=D1 nominal=100 lower=95 upper=105 unit=um}] -> dsgn brackets, vers bracket

# A private design, and an offer that only businesses may read.
+1 s | Mia     | design.register contentDigest=digest(<valve~pump>) salt=digest(secret salt) mediaType=model/3mf
                 ... metaDigest=digest(<valve~pump>) requiredSteps=[] policy=private termsCode=TM-1 termsDigest=digest(terms)
                 ... authors=[{payee=Mia bps=10000}] parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=<71~72>
                 ... characteristics=[{code=D1 nominal=<500~501> lower=490 upper=510 unit=um}] -> dsgn secrets, vers secret
=    | Mia     | offer.publish unitPrice=<901~902> leadTime=30 d quantity=9 firm=no until=@20 d machineModel=P400 region=""
                 ... agreement={version=bracket currency=EUR inspectionFee=0 lateMax=1 d lateBpsPerDay=0 lateCapBps=0
                 ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                 ... activation=maker bond=100 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
                 ... jurisdiction=DE market=EU} -> offr offer

# Suppliers. Mia holds Sue's faulty lot only in the first world.
+1 s | <Sue~Moe> | lot.register class=PA12 unit=mg quantity=<1000~2000> producedAt=@0 s digest=digest(sheet) -> lot powderStock
=    | Sue     | lot.register class=PA12 unit=mg quantity=500 producedAt=@0 s digest=digest(sheet) -> lot faultyStock
+1 s | <Sue~Moe> | shipment.despatch reference=P-1 receiver=Mia ssccs=[] until=@9 d items=[{lot lot=powderStock quantity=<1000~2000>}] price={currency=EUR amounts=[<310~320>]} -> ship powderShipment, lot powder
=    | Sue     | shipment.despatch reference=P-2 receiver=<Mia~Moe> ssccs=[] until=@9 d items=[{lot lot=faultyStock quantity=500}] -> ship faultyShipment, lot faulty
+1 s | Mia     | shipment.receive shipment=powderShipment differences=[] price={currency=EUR amount=<310~320>}
=    | <Mia~Moe> | shipment.receive shipment=faultyShipment differences=[]
# RC-16: anyone sees whether a recall spreads at all, so this lot is used in both worlds.
     | and     | lot.split lot=faulty quantities=[1]
=    | Mia     | lot.split lot=powder quantities=[<100~150>] -> lot spare
+1 s | Mia     | gtin.assignLot lot=spare gtin="09521234000020" batch=<B-1~B-2>
     | and     | assessor.appoint assessor=Otto
     | and     | assessor.appoint assessor=<Aud~Std>
     | and     | assessor.dismiss assessor=<Aud~Std>
=    | Otto    | certificate.issue subject={lot id=spare} standard=iso verdict=<FAIL~PASS> values=[] digest=digest(report)
     | and     | certificate.issue subject={version id=secret} standard=iso verdict=PASS values=[] digest=digest(<one~two>)
=    | Mia     | licence.grant subject={version id=secret} grantee=Mia quota=9 scrap=0 tests=0 until=@300 d -> licn own

# Stock. The labels of the units "open" and "restricted" reach the customer and the rival.
+1 s | Mia     | job.open purpose={stock version=bracket} machine=printer lots=[{lot=powder quantity=<50~60>}] quantity=<2~3>
                 ... settingsDigest=digest(settings) dueBy=@30 d -> job openJob
=    | Mia     | job.open purpose={stock version=bracket} machine=printer lots=[{lot=<powder~spare> quantity=50}] quantity=<2~4>
                 ... settingsDigest=digest(<fine~coarse>) dueBy=@30 d passport=restricted -> job restrictedJob
=    | Mia     | job.open purpose={stock version=secret licence=own} machine=printer lots=[] quantity=<1~7>
                 ... settingsDigest=digest(settings) dueBy=@30 d -> job secretJob
+1 s | printer | job.start job=openJob content=digest(bracket)
     | and     | job.start job=restrictedJob content=digest(bracket)
     | and     | job.start job=secretJob content=digest(<valve~pump>)
=    | printer | job.produce job=openJob units=[{serial=B-1 fingerprints=[]}, {serial=B-2 fingerprints=[]}<~, {serial=B-3 fingerprints=[]}>]
                 ... scrap=<0~1> consumed=[{lot=powder quantity=<20~40>}] -> unit open, unit sibling
=    | printer | job.produce job=restrictedJob units=[{serial=R-1 fingerprints=[]}] scrap=<1~0>
                 ... consumed=[{lot=<powder~spare> quantity=10}] -> unit restricted
=    | printer | job.produce job=secretJob units=[{serial=<S-1~S-2> fingerprints=[]}] scrap=0 consumed=[] -> unit part
+1 s | Mia     | job.inspect unit=open instrument=gauge values=[{code=D1 value=100}] digest=digest(sheet)
     | and     | job.inspect unit=sibling instrument=gauge values=[{code=D1 value=<99~120>}] digest=digest(sheet) <~defect=Cracked>
     | and     | job.inspect unit=restricted instrument=gauge values=[{code=D1 value=<96~104>}] digest=digest(sheet)
     | and     | gtin.assignUnits gtin="09521234000013" units=[{unit=open serial=B-1}, {unit=sibling serial=<B-2~B-3>}]
     | and     | unit.install unit=part into=restricted slot=<valve~pump>
     | and     | job.close job=openJob
=    | Mia     | <job.close job=secretJob~lot.split lot=powder quantities=[1]>
=    | SealIss | seal.provision uid=uid(lid) chip=chip(lid) response=attestation(lid, SealIss) -> seal lid
+1 s | Mia     | seal.bind seal=lid unit=sibling slot=<lid~base> response=binding(lid, lid, sibling, <lid~base>)

# Customers.
=    | Mia     | unit.offer unit=open what=both to=Nova until=@9 d
     | and     | gtin.authorize gtin="09521234000013" manufacturer=<Moe~Otto>
     | and     | licence.grant subject={version id=secret} grantee=<Moe~Otto> quota=<5~6> scrap=0 tests=0 until=@300 d
=    | Nova    | unit.accept unit=open what=both
=    | <Cy~Ben> | order.place maker=Mia unitPrice=<4100~4200> acceptBy=@9 d dueAt=@30 d
                 ... agreement={version=bracket currency=EUR quantity=1 inspectionFee=0 lateMax=1 d lateBpsPerDay=0 lateCapBps=0
                 ... window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                 ... activation=maker bond=500 arbiter=Arb arbiterFee=50 termsDigest=digest(terms)
                 ... jurisdiction=DE market=EU} -> ordr order
+1 s | Mia     | order.accept order=order
     | and     | job.open purpose={order order=order} machine=printer lots=[{lot=<faulty~powder> quantity=10}] quantity=1
                 ... settingsDigest=digest(settings) dueBy=@30 d -> job orderJob
+1 s | printer | job.start job=orderJob content=digest(bracket)
     | and     | job.produce job=orderJob units=[{serial=O-1 fingerprints=[]}] scrap=0
                 ... consumed=[{lot=<faulty~powder> quantity=10}] -> unit ordered
+1 s | Mia     | order.ship order=order
=    | <Cy~Ben> | unit.accept unit=ordered what=custody
=    | <Cy~Ben> | order.confirm order=order

# Series production. The label of the batch "boards" reaches the customer and the rival.
+1 s | <Sue~Moe> | part.register currency=EUR parts=[{number=<B-2~B-3> revision="" name=Chip unit=pcs}] -> vers secretChip
=    | Mia     | part.register currency=EUR parts=[{number=Board revision="" name="" unit=pcs}] -> vers board
     | and     | part.register currency=EUR parts=[{number=<S-1~S-2> revision="" name=<Timer~Driver> unit=pcs}] -> vers secretPart
+1 s | <Sue~Moe> | part.share versions=[secretChip] with=Mia mayMake=no
     | and     | lot.import rows=[{version=secretChip quantity=<900~7000> number=<B-2~B-3> reference=S-1 isQuarantined=no}] -> lot reel
=    | Mia     | part.map mappings=[{version=secretPart source={version version=secretChip}}]
     | and     | part.share versions=[board] with=<Cy~Ben> mayMake=no
     | and     | part.setBill version=board
                 ... lines=[{item={version version=secretPart substitutes=[]} min=<2~3> max=<2~3> per=1 isOptional=no isInstalled=no}]
     | and     | purchase.create reference=<B-2~B-3> supplier=<Sue~Moe> currency=EUR payment={receipt}
                 ... lines=[{version=secretChip quantity=<95~1000> dueAt=@9 d price={amount=<3~7> per=10} received=0 toleranceBps=<600~50>}] -> pord supply
=    | <Cy~Ben> | purchase.create reference=S-1 supplier=Mia currency=EUR payment={outside}
                 ... lines=[{version=board quantity=<20~200> dueAt=@9 d price={amount=<50~40> per=1} received=0}] -> pord sale
+1 s | <Sue~Moe> | purchase.confirm purchase=supply
     | and     | shipment.despatch reference=S-1 receiver=Mia order=supply ssccs=[] until=@9 d
                 ... items=[{lot lot=reel line=0 quantity=<100~900>}] -> ship inbound, lot chips
+1 s | Mia     | shipment.receive shipment=inbound differences=[]
     | and     | job.declare output={batch version=board quantity=<40~300> number=B-2 scrap=<1~0>
                 ... pieces={seed=digest(<one~two>) root=digest(root) serials={pattern prefix=S- start=1 digits=3 suffix=EUR}}} consumed=[{lot=chips quantity=<82~900>}] -> lot boards
+1 s | Mia     | purchase.confirm purchase=sale
     | and     | shipment.despatch reference=<B-2~B-3> receiver=<Cy~Ben> order=sale ssccs=[] until=@9 d
                 ... items=[{lot lot=boards line=0 quantity=<20~150>}] -> ship outbound
     | and     | partner.record fingerprint=digest(<one~two>) partners=[{reference=digest(<valve~pump>) details=digest(<one~two>)}] copies=[]
     | and     | purchase.create reference=<S-1~S-2> outsideSupplier=digest(<valve~pump>) currency=EUR payment={outside}
                 ... lines=[{version=secretPart quantity=<20~100> dueAt=@9 d received=0 <toleranceBps=1000~>}] -> pord outsideSupply
=    | Mia     | delivery.send reference=<B-2~B-3> partner=digest(<valve~pump>) token=digest(<one~two>) items=[{lot=boards quantity=<2~7>}] -> lot outside

# Outside partners, returns, inspections and corrections. They share blocks, because each block adds many requests.
+1 s | Mia     | shipment.despatch reference=S-3 receiver=<Ben~Cy> ssccs=[] until=@9 d items=[{lot lot=outside quantity=<1~2>}] -> ship joined
     | and     | delivery.takeBack items=[{lot=outside quantity=<1~4>}] reason=<Timer~Driver>
     | and     | delivery.replaceLink reference=<B-2~B-3> token=digest(<two~one>)
     | and     | partner.record fingerprint=digest(<three~two>) partners=[] copies=[] <replaces=digest(one)~>
=    | <Cy~Ben> | shipment.receive shipment=outbound differences=[{item=0 missing=<1~3> damaged=<0~9> rejected=0}]
     | and     | shipment.adjust shipment=outbound purpose=<return~lower> reference=S-2 reason=<Timer~Driver> reopens=<no~yes> until=@9 d
                 ... items=[{item=0 quantity=<2~30> credit=<90~1100>}] -> ship sentBack
=    | <Sue~Moe> | credit.issue shipment=inbound reference=S-2 reason=<Timer~Driver> basis={price amount=<5~90>}
     | and     | lot.import rows=[{version=secretChip quantity=<50~600> number=S-1 isQuarantined=no}] -> lot rejects
# Only the first world has an over-delivery, which completes the order.
=    | Mia     | purchase.receive purchase=outsideSupply deliveries=[{line=0 quantity=<22~90> number=Q-1}] -> lot incoming
     | and     | lot.import rows=[{version=secretPart quantity=<20~90> number=S-1 isQuarantined=no}] -> lot timers
     | and     | lot.import rows=[{version=secretPart quantity=<20~90> number=S-9 isQuarantined=no}] -> lot spares
+1 s | <Ben~Cy> | shipment.receive shipment=joined differences=[{item=0 missing=0 damaged=0 rejected=0 acknowledged=1}]
=    | <Sue~Moe> | batch.inspect batch=rejects result={stated verdict=FAIL} digest=digest(report)
=    | Mia     | shipment.receive shipment=sentBack differences=[] price={currency=EUR amount=<90~1100>}
     | and     | shipment.adjust shipment=outbound purpose=raise reference=S-4 reason=<Timer~Driver> reopens=no until=@9 d
                 ... items=[{item=0 quantity=<1~2>}] -> ship raised
=    | Mia     | batch.reverse lot=incoming reason=<Timer~Driver> quantity=<5~9> returned=[]
     | and     | lot.inspect lot=incoming verdict=FAIL reworked=[] digest=digest(<one~two>) -> lot burred, rcll burrs
     | and     | job.declare output={batch version=board quantity=<10~30> number=B-3 scrap=0} consumed=[{lot=timers quantity=<20~90>}] -> job mistaken, lot mistake
+1 s | <Cy~Ben> | shipment.receive shipment=raised differences=[]
=    | Otto    | certificate.issue subject={lot id=burred} standard=iso verdict=FAIL values=[] digest=digest(<one~two>) -> rcll cracks
=    | Mia     | job.amend job=mistaken batch=mistake reason=<Timer~Driver> added=[{lot=spares quantity=<2~7>}] returned=[]
     | and     | lot.lose lot=spares quantity=<4~9>
     | and     | lot.restore lot=spares reason=<Timer~Driver> quantity=<1~3>
     | and     | lot.count lot=spares reason=<Timer~Driver> recorded=<14~74> quantity=<30~99> surpluses=1
     | and     | part.correct version=secretPart reason=<Timer~Driver> name=<Timer~Driver> unit=pcs
     | and     | shipment.despatch reference=<B-7~B-8> receiver=<Cy~Ben> ssccs=[] until=@9 d items=[{lot lot=spares quantity=<2~5>}] -> ship misdirected
+1 s | <Cy~Ben> | shipment.allowReversal shipment=misdirected
=    | Mia     | shipment.takeBack shipment=misdirected reason=<Timer~Driver>
     | and     | lot.decide lot=burred failures=[burrs, cracks] decision=<useAsIs~rework> reason=<Timer~Driver>
     | and     | lot.inspect lot=burred verdict=PASS reworked=[<~burrs>] digest=digest(<one~two>)
     | and     | part.share versions=[board] with=<Sue~Moe> mayMake=yes
     | and     | part.approveDeviation version=board maker=<Sue~Moe> quantity=<5~500> until=@9 d reason=<Timer~Driver>
     | and     | batch.reverse lot=mistake reason=<Timer~Driver> quantity=<10~5> returned=[{lot=timers quantity=<20~15>}]
     | and     | job.declare output={batch version=board quantity=<3~4> number=<B-3~S-2> scrap=0 deviation=<Timer~Driver>} consumed=[]
=    | <Otto~Std> | lot.resolve lot=burred failure=cracks decision=<useAsIs~rework> digest=digest(<one~two>)

# The notices are the same, but the recalls reach different companies and quantities.
+1 s | Sue     | recall.open source={lot id=faulty} reason="Damp powder" certificates=[] -> rcll damp
=    | Mia     | recall.open source={job id=openJob} reason="Weak layers" certificates=[] -> rcll weak
=    | Mia     | recall.open source={jobs ids=[secretJob, mistaken]} reason=Porous certificates=[]
+1 s | clock   | waits | nothing
+1 s | clock   | waits | nothing
+1 s | clock   | waits | nothing

# The rival probes with transactions, and reads their results later. It also previews each of them.
+1 s | Max     | gtin.assignUnits gtin="09521234000013" units=[{unit=open serial=B-2}] | REFUSED
=    | Max     | unit.accept unit=restricted what=both | REFUSED
=    | Max     | lot.split lot=powder quantities=[1000] | REFUSED
=    | Max     | job.close job=openJob | REFUSED
=    | Max     | shipment.adjust shipment=outbound purpose=return reference=S-2 reason=Timer reopens=no until=@9 d items=[{item=0 quantity=50}] | REFUSED
=    | Max     | credit.issue shipment=inbound reference=S-2 reason=Timer basis={price amount=100} | REFUSED
=    | Max     | lot.split lot=boards quantities=[100] | REFUSED
=    | Max     | batch.reverse lot=boards reason=Timer quantity=100 returned=[] | REFUSED
=    | Max     | lot.restore lot=boards reason=Timer quantity=1 | REFUSED
=    | Max     | lot.count lot=boards reason=Timer recorded=100 quantity=1 | REFUSED
=    | Max     | job.amend job=openJob reason=Timer added=[] returned=[] | REFUSED
=    | Max     | part.approveDeviation version=board maker=Sue quantity=0 until=@9 d reason=Timer | REFUSED
=    | Max     | part.correct version=board reason=Timer name=Timer unit=mg | REFUSED
=    | Max     | lot.inspect lot=boards verdict=FAIL reworked=[] digest=digest(report) | REFUSED
=    | Max     | lot.decide lot=boards failures=[cracks] decision=useAsIs reason=Timer | REFUSED
=    | Max     | lot.resolve lot=boards failure=cracks decision=useAsIs digest=digest(report) | REFUSED
=    | Max     | purchase.receive purchase=outsideSupply deliveries=[{line=0 quantity=10 number=Q-1}] | REFUSED
=    | Max     | shipment.adjust shipment=outbound purpose=raise reference=S-4 reason=Timer reopens=no until=@9 d items=[{item=0 quantity=2}] | REFUSED
=    | Max     | shipment.allowReversal shipment=outbound | REFUSED
=    | Max     | shipment.takeBack shipment=outbound reason=Timer | REFUSED
=    | Max     | partner.record fingerprint=digest(one) partners=[] copies=[] replaces=digest(two) | REFUSED
=    | Max     | partner.record fingerprint=digest(one) partners=[{reference=digest(valve) details=digest(one)}] copies=[]
=    | Max     | delivery.send reference=B-2 partner=digest(valve) token=digest(guess) items=[{lot=boards quantity=100}] | REFUSED
=    | Max     | delivery.takeBack items=[{lot=boards quantity=1}] reason=Timer | REFUSED
=    | Max     | delivery.replaceLink reference=B-2 token=digest(guess) | REFUSED
=    | Max     | recall.open source={jobs ids=[openJob]} reason=Porous certificates=[] | REFUSED
=    | Max     | offer.take offer=offer quantity=10 | REFUSED
+1 s | Ada     | pay.transfer to=Max currency=EUR amount=1
