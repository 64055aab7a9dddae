An arbiter voids one bracket and awards the buyer a third of the maker's share, without reducing other payees' shares
rules: A-7, A-9
after: bracket-made.story

when | who    | action                                            | result
+1 d | Moe    | order.deliver order=three                         | ok; order.statusChanged status=DELIVERED
+1 d | Cy     | order.dispute order=three digest=digest(it broke) | ok; order.disputed by=Cy
=    | Cy     | file.registerEvidence order=three size=5000 mediaType=image/png digest=digest(locked photo)
                ... encryption={plainDigest=digest(photo) threshold=0 ownerCopies=[{key=key(owner) encrypted=key(copy)}] shares=[]}
                ... | ok; file.granted grantee=Arb
+1 d | Backup | order.rule order=three ruling={voidUnits=[b2] buyerBps=3333 feeOnBuyerBps=0 bondBps=0} digest=digest(reasons) received=[] tendered=[]
                ... | NOT_YOURS
=    | Arb    | order.rule order=three ruling={voidUnits=[b2] buyerBps=3333 feeOnBuyerBps=0 bondBps=0} digest=digest(reasons) received=[] tendered=[]
                ... | ok; order.ruled by=Arb voided=1
+3 d | clock  | waits                                             | runs order.periodEnds order=three;
                ... order.settled units=2 voided=1 gross=9998 fund=150 royalties=698 kitFee=160 earned=5994
     | expect | balance Cy EUR free=21798 held=0                  |
     | expect | balance Mia EUR free=7394 held=0                  |
     | expect | balance Ada EUR free=232                          |
     | expect | balance Ben EUR free=466                          |
     | expect | balance Otto EUR free=160                         |
     | expect | balance Fund EUR free=150                         |
     | expect | balance Ivo EUR free=1200                         |
     | expect | balance Arb EUR free=600                          |
