A brand lets its contract manufacturer use a GTIN, after the registrar has corrected a wrong prefix
rules: GT-2, GT-3, GT-4, GT-5, GT-6, GT-7
after: made-for-stock.story

when | who | action                                                              | result
+1 s | Mia | gtin.assignUnits gtin="09521234000013" units=[{unit=b1 serial=A1}]  | PREFIX_UNCONFIRMED
# The prefix is Cy's, but the registrar confirms it for Mia.
+1 s | Reg | gtin.confirmPrefix prefix="9521234" holder=Mia predecessors=[]      | ok; gtin.prefixConfirmed holder=Mia
+1 s | Mia | gtin.assignUnits gtin="09521234000013" units=[{unit=b2 serial=A1}]  | ok; unit.gtinAssigned unit=b2 brand=Mia
+1 s | Reg | gtin.revokePrefix prefix="9521234"                                  | ok; gtin.prefixRevoked holder=Mia
+1 s | Reg | gtin.confirmPrefix prefix="9521234" holder=Cy predecessors=[]       | ok
+1 s | Mia | gtin.assignUnits gtin="09521234000013" units=[{unit=b1 serial=A1}]  | GTIN_NOT_AUTHORIZED
+1 s | Cy  | gtin.authorize gtin="09521234000013" manufacturer=Mia               | ok; gtin.authorized
# The assignment under the wrong prefix does not block its serial number.
+1 s | Mia | gtin.assignUnits gtin="09521234000013" units=[{unit=b1 serial=A1}]  | ok; unit.gtinRemoved unit=b2; unit.gtinAssigned unit=b1 brand=Cy
+1 s | Mia | gtin.assignUnits gtin="09521234000013" units=[{unit=b2 serial=A1}]  | GTIN_TAKEN
+1 s | Mia | gtin.assignLot lot=powder gtin="09521234000013" batch=L1            | ok; lot.gtinAssigned batch=L1
+1 s | Cy  | gtin.deauthorize gtin="09521234000013" manufacturer=Mia             | ok; gtin.deauthorized
+1 s | Mia | gtin.unassignUnit unit=b1                                           | NOT_YOURS
+1 s | Cy  | gtin.unassignUnit unit=b1                                           | ok; unit.gtinRemoved serial=A1
+1 s | Cy  | gtin.unassignLot lot=powder                                         | ok; lot.gtinRemoved batch=L1
