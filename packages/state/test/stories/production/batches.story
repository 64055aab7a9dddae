Imported wire becomes a batch of pins on a machine, and the pins become declared hinges
rules: BA-1, BA-2, BA-3, BA-4, BA-6, BA-7, CO-3
participants: Mia maker, Max maker
balances: Mia 1000
times: due = @30 d

when | who                    | action | result
+1 s | Mia                    | part.register currency=EUR parts=[{number=WIRE revision=A name=Wire unit=mg}] -> vers wire | ok
+1 s | Mia                    | part.register currency=EUR parts=[{number=PIN revision=A name=Pin unit=pcs}] -> vers pin | ok
+1 s | Mia                    | part.register currency=EUR parts=[{number=HINGE revision=A name=Hinge unit=pcs}] -> vers hinge | ok
+1 s | Max                    | lot.import rows=[{version=wire quantity=9000 number=W-1 isQuarantined=no}] | LICENCE_MISMATCH
+1 s | Mia                    | lot.import rows=[{version=wire quantity=9000 number=W-1 reference=S-1 supplier=digest(Acme) isQuarantined=no}] -> lot coil | ok; batch.made origin=imported
+1 s | Mia                    | machine.register type=fabricator model=P400 serial=A1 site="" region="" tags=[] key=key(press)
                                ... proof=possession(machine, press, Mia) -> mach press | ok
+1 s | Mia                    | job.open purpose={stock version=pin} machine=press lots=[{lot=coil quantity=5000}] quantity=1000
                                ... settingsDigest=digest(settings) dueBy=due -> job pressing | ok
+1 s | Mia with machine press | job.start job=pressing content=digest(program) | ok
+1 s | Mia with machine press | job.produce job=pressing units=[] batch={quantity=1000 number=P-1} scrap=4 consumed=[{lot=coil quantity=5000}] -> lot pins | ok; batch.made origin=machine
+1 s | Mia                    | job.close job=pressing | ok; job.completed made=1000 scrapped=4
+1 s | Mia                    | lot.quarantine lot=pins reason=Rust | ok; lot.quarantined reason=Rust
+1 s | Mia                    | job.declare output={batch version=hinge quantity=300 number=H-1 scrap=0} consumed=[{lot=pins quantity=600}] | WRONG_STATUS
+1 s | Mia                    | batch.inspect batch=pins result={counted sample={size=80 defective=1 acceptanceNumber=2}} digest=digest(report) | ok; batch.inspected verdict=PASS
+1 s | Mia                    | lot.release lot=pins | ok; lot.quarantineEnded
+1 s | Mia                    | job.declare output={batch version=hinge quantity=300 number=H-1 scrap=0} consumed=[{lot=pins quantity=600}] -> job declared, lot hinges | ok; batch.made origin=declared
     | expect                 | lot pins left=400 consumed=600 |
+1 s | Mia | batch.reverse lot=hinges reason=Miscounted quantity=100 returned=[{lot=pins quantity=200}] | ok; lot.restored quantity=200
     | expect | lot pins left=400 consumed=400 moved=200 |
+1 s | Mia | job.amend job=declared batch=hinges reason=Forgotten added=[{lot=coil quantity=10}] returned=[] | ok; job.amended
+1 s | Mia | lot.lose lot=pins quantity=30 | ok
+1 s | Mia | lot.restore lot=pins reason=Mistake quantity=10 | ok; lot.restored quantity=10
+1 s | Mia | lot.count lot=pins reason=Annual recorded=370 quantity=395 surpluses=1 | ok; lot.found quantity=5
+1 s | Mia | part.share versions=[hinge] with=Max mayMake=yes | ok
+1 s | Max | job.declare output={batch version=hinge quantity=5 number=H-9 scrap=0 deviation=Unpinned} consumed=[] | DEVIATION_REFUSED
+1 s | Mia | part.approveDeviation version=hinge maker=Max quantity=5 until=due reason=Unpinned | ok; part.deviationApproved
+1 s | Max | job.declare output={batch version=hinge quantity=5 number=H-9 scrap=0 deviation=Unpinned} consumed=[] | ok; part.deviated
