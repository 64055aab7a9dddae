A delegation is limited to the listed operations and entities, and ends at its deadline
rules: I-9, L-7, L-8
participants: Reg registrar, Mia maker and supplier, Cy no role, Otto maker
balances: Mia 1000
times: end = @20 d

when  | who          | action                                                      | result
+1 s  | Reg          | participant.grant participant=Cy role=carrier               | ok
+1 s  | Mia          | lot.register class=PA12 unit=mg quantity=100 producedAt=@1 s digest=digest(analysis) -> lot barrel | ok
+1 s  | Mia          | lot.register class=PA12 unit=mg quantity=100 producedAt=@1 s digest=digest(analysis) -> lot other | ok
+1 s  | Cy for Mia   | lot.quarantine lot=barrel                                   | NOT_DELEGATED
+1 s  | Mia          | delegation.offer to=Cy ops=[lot.quarantine, lot.release, lot.lose] objects=[barrel] limits=[] until=end -> dlgt paper
                       ... | ok; delegation.offered from=Mia to=Cy
+1 s  | Cy for Mia   | lot.lose lot=barrel quantity=1                              | NOT_DELEGATED
+1 s  | Cy           | delegation.accept from=Mia delegation=paper                 | ok; delegation.accepted delegation=paper
+1 s  | Cy for Mia   | lot.lose lot=barrel quantity=1                              | ok; lot.lost owner=Mia quantity=1
+1 s  | Cy for Mia   | lot.lose lot=other quantity=1                               | OUT_OF_SCOPE
+1 s  | Cy for Mia   | lot.split lot=barrel quantities=[1]                         | OUT_OF_SCOPE
+1 s  | Cy for Mia   | delegation.offer to=Otto ops=[lot.lose] limits=[] until=end | NOT_PERMITTED
# Only the named delegate can use the delegation.
+1 s  | Otto for Mia | lot.lose lot=barrel quantity=1                              | NOT_DELEGATED
end   | Cy for Mia   | lot.lose lot=barrel quantity=1                              | ok; runs delegation.expires from=Mia to=Cy
+1 ns | Cy for Mia   | lot.lose lot=barrel quantity=1                              | NOT_DELEGATED
      | expect       | lot barrel left=98 lost=2                                   |
      | expect       | delegation {from=Mia to=Cy} absent                          |
