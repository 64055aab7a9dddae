A customer that keeps the unit loses the deposit, even if no arbiter rules
rules: SC-10
after: rental-ended.story

when  | who    | action                         | result
@9 d  | clock  | waits                          | runs contract.returnEnds; contract.statusChanged status=DISPUTED
@23 d | clock  | waits                          | runs contract.rulingTermEnds; contract.rulingRequested arbiter=Backup until=@37 d
@37 d | clock  | waits                          | runs contract.rulingTermEnds; contract.closed reason=undecided toProvider=300 refunded=0
      | expect | unit b1 owner=Mia custodian=Cy |
