A maker disputes its overdue order, the named arbiter stays silent, and the drawn backup rules for the buyer
rules: A-7, A-10, AR-6
after: bracket-ordered.story

when  | who    | action                                                 | result
@39 d | Mia    | order.dispute order=three digest=digest(no material)   | WRONG_STATUS
@40 d | clock  | waits                                                  | runs order.periodEnds order=three; order.statusChanged status=OVERDUE
# No unit was made, so the whole escrow returns at once. Only the cover for the arbiter's fee stays on hold.
      | expect | balance Cy EUR free=29400 held=600                     |
@53 d | Mia    | order.dispute order=three digest=digest(no material)   | ok; order.disputed by=Mia
@67 d | clock  | waits                                                  | runs order.periodEnds order=three; order.reassigned backupArbiter=Backup
+1 d | Arb | order.rule order=three ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=0 bondBps=10000} digest=digest(late) received=[] tendered=[]
                 ... | NOT_YOURS
= | Backup | order.rule order=three ruling={voidUnits=[] buyerBps=0 feeOnBuyerBps=0 bondBps=10000} digest=digest(reasons) received=[] tendered=[]
                 ... | ok; order.ruled by=Backup
+3 d  | clock  | waits                                                  | runs order.periodEnds order=three; order.settled units=0 forfeited=400
      | expect | balance Cy EUR free=30400 held=0                       |
      | expect | balance Mia EUR free=1000 held=0                       |
      | expect | balance Backup EUR free=600                            |
