The buyer and maker agree on a higher price, and the escrow grows with it
rules: A-8
after: bracket-ordered.story

when | who    | action                               | result
+1 s | Mia    | order.propose order=three proposal={amend terms={quantity=3 unitPrice=5999 dueAt=due lateMax=10 d inspectionFee=1200 lines=[]}} | ok
+1 s | Cy     | order.approve order=three proposal={amend terms={quantity=3 unitPrice=5999 dueAt=due lateMax=10 d inspectionFee=1200 lines=[]}} | ok
     | expect | balance Cy EUR free=10203 held=19797 |
