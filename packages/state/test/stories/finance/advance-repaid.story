A maker that has borrowed against an order cannot amend or cancel it without the financier, unless it repays
rules: FI-12, FI-13
after: bracket-ordered.story

when | who    | action                                                                                                             | result
+1 s | Mia    | advance.request order=three financier=Max amount=2000 repayment=2100 lateInterest={bpsPerYear=800 capBps=500} -> advn large | ok
+1 s | Max    | advance.cancel advance=large                                                                                       | ok
+1 s | Mia    | advance.request order=three financier=Max amount=1000 repayment=1050 lateInterest={bpsPerYear=800 capBps=500} -> advn loan | ok
+1 s | Max    | advance.fund advance=loan                                                                                          | ok
+1 s | Mia    | order.propose order=three proposal={amend terms={quantity=3 unitPrice=500 dueAt=due lateMax=10 d inspectionFee=1200 lines=[]}} | ok
+1 s | Cy     | order.approve order=three proposal={amend terms={quantity=3 unitPrice=500 dueAt=due lateMax=10 d inspectionFee=1200 lines=[]}} | CONSENT_MISSING
+1 s | Mia    | order.propose order=three proposal={cancel}                                                                        | ok
+1 s | Cy     | order.approve order=three proposal={cancel}                                                                        | CONSENT_MISSING
+1 s | Max    | advance.consent advance=loan proposal={cancel}                                                                     | ok
+1 s | Mia    | advance.repay advance=loan                                                                                         | ok; advance.ended amount=1050
+1 s | Cy     | order.approve order=three proposal={cancel}                                                                        | ok
     | expect | balance Max EUR free=2050                                                                                          |
