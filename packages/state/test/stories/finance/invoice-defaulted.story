After a default, a financier claims recourse from the seller, and the seller waives its claim on the buyer
rules: FI-8, FI-10, FI-11
after: invoice-issued.story

when   | who    | action                                                                                 | result
+1 s   | Mia    | receivable.offer receivable=claim to=Max amount=636 price=600 hasRecourse=yes until=due | ok
+1 s   | Max    | receivable.accept receivable=claim from=Mia amount=636 price=600 hasRecourse=yes       | ok
+1 s   | Cy     | pay.transfer to=Moe currency=EUR amount=29600                                          | ok
@61 d  | clock  | waits                                                                                  | runs invoice.matures; invoice.defaulted amount=600
@62 d  | Max    | receivable.claimRecourse receivable=claim                                              | ok; invoice.issued debtor=Mia amount=600
@76 d  | clock  | waits                                                                                  | runs invoice.matures; receivable.paid payee=Max amount=600
@151 d | clock  | waits                                                                                  | runs invoice.recourseEnds invoice=bill
+1 s   | Mia    | receivable.waive receivable=claim                                                      | ok; invoice.closed status=WAIVED
