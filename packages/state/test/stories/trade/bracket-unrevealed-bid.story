A bidder that does not reveal its price forfeits its deposit to the community fund
rules: R-3
after: bracket-bids.story

when   | who    | action                                                        | result
@10 d  | clock  | waits                                                         | runs rfq.biddingEnds rfq=brackets3
+1 s   | Max    | rfq.reveal bid=maxs unitPrice=5150 dueAt=due salt=digest(Max) | ok
+1 s   | Mia    | rfq.reveal bid=mias unitPrice=4999 dueAt=due salt=digest(Mia) | ok
prices | clock  | waits                                                         | runs rfq.revealingEnds rfq=brackets3;
                  ... order.placed maker=Mia unitPrice=4999 quantity=3
       | expect | balance Fund EUR free=1000                                    |
       | expect | balance Moe EUR free=1000 held=0                              |
       | expect | balance Max EUR free=2000 held=0                              |
