A rental is paid day by day from its funds, and the deposit returns with the unit
rules: SC-1, SC-2, SC-3, SC-6, SC-7, SC-8, SC-9, SC-12
after: made-for-stock.story

when  | who    | action                                   | result
+1 s  | Mia    | contract.offer unit=b1 customer=Cy currency=EUR usagePrice=0 periodPrice=100 minimum=100 cap=100
                 ... availabilityCredit=48 deposit=300 period=1 d periods=9 arbiter=Arb arbiterFee=20 termsDigest=digest(lease) acceptBy=@2 d -> ctrt lease | ok; contract.offered customer=Cy
+1 s  | Mia    | unit.scrap unit=b1 how=destroyed         | UNIT_UNDER_CONTRACT
@1 d  | Cy     | contract.accept contract=lease funds=150 | ok; contract.statusChanged status=ACTIVE; unit.contractStarted unit=b1
      | expect | unit b1 owner=Mia custodian=Cy           |
      | expect | balance Cy EUR free=530 held=470         |
# Six hours of downtime earn a quarter of the credit.
@30 h | Cy     | contract.reportOutage contract=lease     | ok
@36 h | Mia    | contract.restore contract=lease          | ok; contract.restored outage=6 h
@2 d  | clock  | waits                                    | runs contract.periodEnds; contract.billed number=1 paid=88; contract.statusChanged status=SUSPENDED
+1 h  | Cy     | contract.fund contract=lease amount=200  | ok; contract.statusChanged status=ACTIVE
+1 h  | Cy     | contract.terminate contract=lease        | ok; contract.terminationRequested endsAt=none
+1 h  | Mia    | contract.terminate contract=lease        | ok; contract.terminationRequested endsAt=@3 d
@3 d  | clock  | waits                                    | runs contract.periodEnds; contract.billed number=2 paid=100; contract.statusChanged status=ENDED
+1 h  | Cy     | contract.return contract=lease           | ok; contract.statusChanged status=RETURNED
+1 h  | Mia    | contract.acceptReturn contract=lease     | ok; contract.closed toProvider=0 refunded=462; unit.contractEnded unit=b1
      | expect | unit b1 owner=Mia custodian=Mia          |
      | expect | balance Cy EUR free=812 held=0           |
