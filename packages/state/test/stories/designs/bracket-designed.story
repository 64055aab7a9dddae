One designer publishes a bracket, another derives a version from it, and a maker publishes a kit for it
rules: D-3, D-9, J-1, J-4
participants: Std standards, Aud auditor, Ivo auditor, Ada designer, Ben designer, Otto maker, Mia maker, Max maker and financier,
              ... Moe maker and carrier, Sue supplier, SealIss sealIssuer, Arb arbiter, Backup arbiter, Fund no role, Cy no role
balances: Cy 30000, Mia 2000, Max 2000, Moe 2000
times: due = @30 d

# Set up calibrated instruments, and a printer and powder each for Otto and Mia.
when | who                   | action                                                                      | result
+1 s | Std                   | standard.publish code="VDI 2617" version=1 digest=digest(the text) auditMaxAge=180 d -> stnd gauging | ok
=    | Std                   | accreditation.grant standard=gauging holder=Aud office=auditor until=@900 d | ok
=    | Otto                  | machine.register type=fabricator model="Jet 5" serial=O1 site="" region="" tags=[] key=key(jet)
                               ... proof=possession(machine, jet, Otto) -> mach jet | ok
=    | Mia                   | machine.register type=fabricator model="Jet 5" serial=M1 site="" region="" tags=[] key=key(press)
                               ... proof=possession(machine, press, Mia) -> mach press | ok
=    | Ivo                   | machine.register type=instrument model="CMM 7" serial=I1 site="" region="" tags=[] key=key(cmm)
                               ... proof=possession(machine, cmm, Ivo) -> mach cmm | ok
=    | Otto                  | machine.register type=instrument model="CMM 7" serial=O2 site="" region="" tags=[] key=key(rule)
                               ... proof=possession(machine, rule, Otto) -> mach rule | ok
+1 s | Aud                   | machine.calibrate machine=cmm standard=gauging until=@365 d digest=digest(gauge) | ok
=    | Aud                   | machine.calibrate machine=rule standard=gauging until=@365 d digest=digest(gauge) | ok
=    | Sue                   | lot.register class=PA12 unit=mg quantity=5000000 producedAt=@0 s digest=digest(sheet) -> lot whiteStock | ok
=    | Sue                   | lot.register class=PA12 unit=mg quantity=500000 producedAt=@0 s digest=digest(sheet) -> lot greyStock | ok
=    | Sue                   | shipment.despatch reference=P-1 receiver=Mia ssccs=[] until=@9 d items=[{lot lot=whiteStock quantity=5000000}] -> ship whiteShipment, lot white | ok
=    | Sue                   | shipment.despatch reference=P-2 receiver=Otto ssccs=[] until=@9 d items=[{lot lot=greyStock quantity=500000}] -> ship greyShipment, lot grey | ok
+1 s | Mia                   | shipment.receive shipment=whiteShipment differences=[]                                       | ok
=    | Otto                  | shipment.receive shipment=greyShipment differences=[]                                         | ok

# 349 x 3,333 / 10,000 = 116.3217, so Ada receives 116 for each of Ben's brackets.
+1 s | Ada                   | design.claim claim=claim(Ada, bracket, first)                               | ok
=    | Ben                   | design.claim claim=claim(Ben, stronger bracket, second)                     | ok
+2 s | Ada                   | design.register contentDigest=digest(bracket) salt=digest(first) mediaType=model/3mf metaDigest=digest(meta)
                               ... requiredSteps=[] policy=licensed termsCode=TM-1 termsDigest=digest(terms)
                               ... authors=[{payee=Ada bps=10000}] parents=[] remix=open remixBps=3333 remixFloor=50 currency=EUR price=199
                               ... characteristics=[] -> dsgn brackets, vers d1 | ok
+1 s | Ben                   | design.register contentDigest=digest(stronger bracket) salt=digest(second) mediaType=model/3mf
                               ... metaDigest=digest(meta) requiredSteps=[] policy=private termsCode=TM-1 termsDigest=digest(terms)
                               ... authors=[{payee=Ben bps=10000}] parents=[{version=d1 bps=3333}] remix=open remixBps=2500 remixFloor=0
                               ... currency=EUR price=349 bill=[{item={class class=PA12 unit=mg} min=400000 max=600000 per=1 isOptional=no isInstalled=no}]
                               ... characteristics=[{code=D1 nominal=10000 lower=9950 upper=10050 unit=um}] -> dsgn strong, vers d2 | ok

# Otto tests settings for this printer model and publishes them as a kit.
+1 s | Ben                   | licence.grant subject={version id=d2} grantee=Otto quota=0 scrap=0 tests=1 until=@300 d -> licn forTest | ok
=    | Ben                   | licence.grant subject={version id=d2} grantee=Mia quota=10 scrap=0 tests=0
                               ... until=@300 d -> licn ten | ok
+1 s | Otto                  | job.open purpose={test version=d2 licence=forTest} machine=jet lots=[{lot=grey quantity=500000}] quantity=1
                               ... settingsDigest=digest(settings) dueBy=due -> job trial              | ok
+1 s | Otto with machine jet | job.start job=trial content=digest(stronger bracket)                        | ok
+1 s | Otto                  | job.produce job=trial units=[{serial=T1 fingerprints=[]}] scrap=0 consumed=[{lot=grey quantity=500000}]
                               ... -> unit sample                                                      | ok
+1 s | Otto                  | job.inspect unit=sample instrument=rule values=[{code=D1 value=10010}] digest=digest(report) | ok
+1 s | Otto                  | job.close job=trial                                                         | ok
+1 s | Otto                  | kit.publish job=trial reportDigest=digest(report) fee=80 -> kit quick       | ok
