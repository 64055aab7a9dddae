Brackets are printed for stock and inspected, and royalties are paid as they are made
rules: J-1, J-3, J-4, J-5, U-1
participants: Reg registrar, Ada designer, Mia maker, Sue supplier, Std standards, Aud auditor, Cert certifier, Max financier, Cy no role, Arb arbiter, Backup arbiter
balances: Mia 1000, Cy 1000
times: due = @30 d

when | who                      | action                                                   | result
+1 s | Ada                      | design.claim claim=claim(Ada, bracket, salt)             | ok
+2 s | Ada                      | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                                  ... requiredSteps=[print] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                                  ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=100
                                  ... bill=[{item={class class=PA12 unit=mg} min=4 max=6 per=1 isOptional=no isInstalled=no}] characteristics=[{code=D1 nominal=100 lower=95 upper=105 unit=um}]
                                  ... -> dsgn brackets, vers bracket | ok
+1 s | Sue                      | lot.register class=PA12 unit=mg quantity=100 producedAt=@0 s digest=digest(a) -> lot powderStock | ok
=    | Sue                      | shipment.despatch reference=P-1 receiver=Mia ssccs=[] until=due items=[{lot lot=powderStock quantity=100}] -> ship powderShipment, lot powder | ok
+1 s | Mia                      | shipment.receive shipment=powderShipment differences=[]                       | ok
=    | Mia                      | machine.register type=fabricator model=P400 serial=A1 site="" region="" tags=[] key=key(printer)
                                  ... proof=possession(machine, printer, Mia) -> mach printer | ok
+1 s | Mia                      | machine.register type=instrument model="CMM 7" serial=A2 site="" region="" tags=[] key=key(gauge)
                                  ... proof=possession(machine, gauge, Mia) -> mach gauge | ok
+1 s | Std                      | standard.publish code="ISO 9001" version=2015 digest=digest(the text) auditMaxAge=180 d -> stnd iso | ok
=    | Std                      | accreditation.grant standard=iso holder=Aud office=auditor until=@1000 d -> accr ofAud | ok
+1 s | Aud                      | machine.calibrate machine=gauge standard=iso until=@365 d digest=digest(report) | ok
# Mia agreed to a lower price than Ada now asks.
=    | Mia                      | job.open purpose={stock version=bracket maxPerUnit=99} machine=printer lots=[{lot=powder quantity=15}] quantity=2
                                  ... settingsDigest=digest(settings) dueBy=due | TERMS_CHANGED
# Opening the job holds royalties of 2 x 100 and reserves the powder.
+1 s | Mia                      | job.open purpose={stock version=bracket maxPerUnit=100} machine=printer lots=[{lot=powder quantity=15}] quantity=2
                                  ... settingsDigest=digest(settings) dueBy=due -> job batch | ok; lot.reserved quantity=15; job.opened type=stock quantity=2
     | expect                   | balance Mia EUR free=800 held=200                        |
+1 s | Mia with machine printer | job.start job=batch content=digest(a better bracket)     | CONTENT_MISMATCH
+1 s | Mia with machine printer | job.start job=batch content=digest(bracket)              | ok; job.started machine=printer
+1 s | Mia with machine printer | job.produce job=batch units=[{serial=B-1 fingerprints=[]}] scrap=0 consumed=[{lot=powder quantity=5}] | STEPS_MISSING
+1 s | Mia with machine printer | job.step job=batch step=print paramsDigest=digest(p) telemetryRoot=digest(t) from=due - 29 d to=due - 29 d | DEADLINE_OUT_OF_BOUNDS
+1 s | Mia with machine printer | job.step job=batch step=print paramsDigest=digest(p) telemetryRoot=digest(t) from=@5 s to=@6 s | ok; job.stepRecorded step=print
# The scrapped unit also consumes powder.
+1 s | Mia with machine printer | job.produce job=batch units=[{serial=B-1 fingerprints=[]}, {serial=B-2 fingerprints=[]}] scrap=1
                                  ... consumed=[{lot=powder quantity=11}] | MASS_OUT_OF_BOUNDS
+1 s | Mia with machine printer | job.produce job=batch units=[{serial=B-1 fingerprints=[]}, {serial=B-2 fingerprints=[]}] scrap=1
                                  ... consumed=[{lot=powder quantity=15}] -> unit b1, unit b2 | ok; lot.consumed quantity=15; job.produced units=2 scrap=1;
                                  ... design.royaltiesPaid version=bracket; unit.made serial=B-1; unit.made serial=B-2
     | expect                   | balance Ada EUR free=200                                 |
     | expect                   | lot powder left=85 consumed=15 reserved=0                |
     | expect                   | unit b1 status=LIVE royalty=PAID owner=Mia custodian=Mia |
+1 s | Mia                      | job.inspect unit=b1 instrument=gauge values=[{code=D1 value=105}] digest=digest(sheet) | ok; job.inspected verdict=PASS
+1 s | Mia                      | job.inspect unit=b2 instrument=gauge values=[{code=D1 value=106}] digest=digest(sheet) | ok; job.inspected verdict=FAIL
+1 s | Mia                      | job.close job=batch                                      | ok; job.completed made=2 scrapped=1
     | expect                   | job batch status=COMPLETED passed=1 failed=1             |
