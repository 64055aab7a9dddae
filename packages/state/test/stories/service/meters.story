A part accrues the hours of its assembly, keeps them when it is removed, and stops at its life limit
rules: MT-1, MT-2, MT-3, MT-4, MT-6, MT-8, MT-9, MT-10, MT-11
after: made-for-stock.story

when  | who    | action                                                                  | result
+1 s  | Mia    | unit.install unit=b2 into=b1 slot=left acknowledged=1                   | ok
+1 s  | Ada    | service.plan version=bracket meters=[{meter=hours maxRate={amount=1 per=1 h} lifeLimit=100}]
                 ... unmeteredMax=5 min conditions=[] | ok; service.planned
=     | Cy     | meter.refresh unit=b2                                                   | ok
+1 s  | Mia    | service.authorise unit=b1 organisation=Cert until=@100 d                | ok
      | and    | service.authorise unit=b1 organisation=Max until=@100 d                 |
+1 s  | Cert   | meter.bind unit=b1 key=key(counter) values=[{meter=hours value=0}]      | ok; meter.bound certifier=Cert
@3 d  | Cy     | meter.submit unit=b1 at=@3 d values=[{meter=hours value=60}] signature=reading(counter, b1, @3 d, 60) | ok; meter.read
# The meter was turned back.
+1 s  | Mia    | meter.submit unit=b1 at=@3 d 1 s values=[{meter=hours value=6}] signature=reading(counter, b1, @3 d 1 s, 6) | METER_ROLLBACK previous=60
+1 s  | Max    | service.reportDamage unit=b2 reason=crack evidence=digest(photo) needsInspection=yes | ok; service.inspectionRequired unit=b2
+1 s  | Max    | service.record unit=b2 work=inspection summary="Only a scratch" removed=[] installed=[] report=digest(r) certificates=[]
                 ... | ok; service.recorded totals=[{meter=hours value=60}]
# The part is removed two days after the last reading.
@5 d  | Max    | service.record unit=b1 work=repair summary="" removed=[b2] installed=[] report=digest(r) certificates=[] | ok; unit.removed owner=Mia
+1 s  | Mia    | unit.install unit=b2 into=b1 slot=left acknowledged=1                   | LIFE_UNKNOWN
+1 s  | Mia    | service.authorise unit=b2 organisation=Cert until=@100 d                | ok
      | and    | service.revoke unit=b1 organisation=Max                                 |
+1 s  | Cert   | meter.certify unit=b2 totals=[{meter=hours value=100}] evidence=digest(logbook) | ok; meter.certified before=[{meter=hours value=60}]
+1 s  | Mia    | unit.install unit=b2 into=b1 slot=left acknowledged=1                   | LIFE_EXPIRED
