A period of a metered rental costs the hours that the unit ran
rules: SC-3
after: made-for-stock.story

when | who    | action                                                             | result
+1 s | Ada    | service.plan version=bracket meters=[{meter=hours maxRate={amount=1 per=1 h}}] unmeteredMax=5 min conditions=[] | ok
=    | Mia    | service.authorise unit=b1 organisation=Cert until=@100 d           | ok
+1 s | Cert   | meter.bind unit=b1 key=key(counter) values=[{meter=hours value=0}] | ok
+1 s | Mia    | contract.offer unit=b1 customer=Cy currency=EUR meter=hours usagePrice=10 periodPrice=20 minimum=50 cap=200
                ... availabilityCredit=48 deposit=300 period=1 d periods=9 arbiter=Arb arbiterFee=20 termsDigest=digest(lease) acceptBy=@2 d -> ctrt lease | ok
@1 d | Cy     | meter.submit unit=b1 at=@1 d values=[{meter=hours value=0}] signature=reading(counter, b1, @1 d, 0) | ok
=    | Cy     | contract.accept contract=lease funds=600 reading=0                 | ok
@2 d | Cy     | meter.submit unit=b1 at=@2 d values=[{meter=hours value=12}] signature=reading(counter, b1, @2 d, 12) | ok;
                ... runs contract.periodEnds; contract.billed number=1 paid=140
