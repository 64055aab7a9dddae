The buyer and maker settle an order by agreement, without an arbiter
rules: A-8
after: bracket-made.story

when | who    | action                            | result
+1 d | Moe    | order.deliver order=three         | ok
+1 s | Mia    | order.propose order=three proposal={settle ruling={voidUnits=[] buyerBps=1000 feeOnBuyerBps=0 bondBps=0} inspectionEarned=1200}
                ... | ok; order.proposed by=Mia
+1 s | Mia    | order.approve order=three proposal={settle ruling={voidUnits=[] buyerBps=1000 feeOnBuyerBps=0 bondBps=0} inspectionEarned=1200}
                ... | NOT_YOURS
+1 s | Cy     | order.approve order=three proposal={settle ruling={voidUnits=[] buyerBps=2000 feeOnBuyerBps=0 bondBps=0} inspectionEarned=1200}
                ... | TERMS_CHANGED
+1 s | Cy     | order.approve order=three proposal={settle ruling={voidUnits=[] buyerBps=1000 feeOnBuyerBps=0 bondBps=0} inspectionEarned=1200}
                ... | ok; order.settled earned=12136
     | expect | balance Mia EUR free=14136 held=0 |
