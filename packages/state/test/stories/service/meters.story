A part accrues the hours of its assembly, keeps them when it is removed, and stops at its life limit
rules: MT-1, MT-2, MT-3, MT-4, MT-6, MT-8, MT-9, MT-10, MT-11
after: made-for-stock.story

when  | who    | action                                                                  | result
+1 s  | Ada    | service.plan version=bracket meters=[{meter=hours maxRate={amount=1 per=1 h} lifeLimit=100}]
                 ... unmeteredMax=5 min conditions=[] | ok; service.planned
# The plan's limits apply only to units that are made later.
+1 s  | Mia    | job.open purpose={stock version=bracket maxPerUnit=100} machine=printer lots=[{lot=powder quantity=10}] quantity=2
                 ... settingsDigest=digest(settings) dueBy=due -> job planned | ok
+1 s  | Mia with machine printer | job.start job=planned content=digest(bracket)         | ok
+1 s  | Mia with machine printer | job.step job=planned step=print paramsDigest=digest(p) telemetryRoot=digest(t) from=@5 s to=@6 s | ok
+1 s  | Mia with machine printer | job.produce job=planned units=[{serial=B-3 fingerprints=[]}, {serial=B-4 fingerprints=[]}] scrap=0
                 ... consumed=[{lot=powder quantity=10}] -> unit b3, unit b4 | ok
+1 s  | Mia    | job.close job=planned                                                   | ok
+1 s  | Mia    | unit.install unit=b4 into=b3 slot=left                                  | ok
+1 s  | Mia    | service.authorise unit=b3 organisation=Cert until=@100 d                | ok
      | and    | service.authorise unit=b3 organisation=Max until=@100 d                 |
+1 s  | Cert   | meter.bind unit=b3 key=key(counter) values=[{meter=hours value=0}]      | ok; meter.bound certifier=Cert
@3 d  | Cy     | meter.submit unit=b3 at=@3 d values=[{meter=hours value=60}] signature=reading(counter, b3, @3 d, 60) | ok; meter.read
# The meter was turned back.
+1 s  | Mia    | meter.submit unit=b3 at=@3 d 1 s values=[{meter=hours value=6}] signature=reading(counter, b3, @3 d 1 s, 6) | METER_ROLLBACK previous=60
+1 s  | Max    | service.reportDamage unit=b4 reason=crack evidence=digest(photo) needsInspection=yes | ok; service.inspectionRequired unit=b4
+1 s  | Max    | service.record unit=b4 work=inspection summary="Only a scratch" removed=[] installed=[] report=digest(r) certificates=[]
                 ... | ok; service.recorded totals=[{meter=hours value=60}]
# The part is removed two days after the last reading.
@5 d  | Max    | service.record unit=b3 work=repair summary="" removed=[b4] installed=[] report=digest(r) certificates=[] | ok; unit.removed owner=Mia
+1 s  | Mia    | unit.install unit=b4 into=b3 slot=left                                  | LIFE_UNKNOWN
+1 s  | Mia    | service.authorise unit=b4 organisation=Cert until=@100 d                | ok
      | and    | service.revoke unit=b3 organisation=Max                                 |
+1 s  | Cert   | meter.certify unit=b4 totals=[{meter=hours value=100}] evidence=digest(logbook) | ok; meter.certified before=[{meter=hours value=60}]
+1 s  | Mia    | unit.install unit=b4 into=b3 slot=left                                  | LIFE_EXPIRED
