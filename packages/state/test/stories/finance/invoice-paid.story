A maker passes part of an invoice to its supplier and pledges the rest, and the buyer's one payment reaches everyone
rules: FI-4, FI-5, FI-6, FI-7, FI-8
after: invoice-issued.story

when  | who    | action                                                                                           | result
+1 s  | Mia    | receivable.offer receivable=claim to=Otto amount=200 price=0 hasRecourse=no until=due -> rcv part | ok; receivable.split amount=200
+1 s  | Otto   | receivable.rescind receivable=part                                                               | ok
+1 s  | Mia    | receivable.offer receivable=part to=Sue amount=200 price=0 hasRecourse=no until=due              | ok
+1 s  | Sue    | receivable.accept receivable=part from=Mia amount=200 price=0 hasRecourse=no                     | ok; receivable.sold
+1 s  | Mia    | receivable.offer receivable=claim to=Max amount=436 price=400 repayment=410 hasRecourse=no until=due | ok
+1 s  | Max    | receivable.accept receivable=claim from=Mia amount=436 price=400 repayment=410 hasRecourse=no    | ok; receivable.pledged
+1 s  | Mia    | receivable.offer receivable=claim to=Moe amount=436 price=400 hasRecourse=no until=due           | RECEIVABLE_PLEDGED
+1 s  | Mia    | receivable.redeem receivable=claim                                                               | ok; receivable.redeemed amount=410
+1 s  | Cy     | invoice.pay invoice=bill amount=36                                                               | ok
@61 d | clock  | waits                                                                                            | runs invoice.matures; invoice.funded amount=600;
                 ... receivable.paid payee=Mia amount=436; receivable.paid payee=Sue amount=200; invoice.closed status=PAID
      | expect | balance Cy EUR free=29000 held=0                                                                 |
