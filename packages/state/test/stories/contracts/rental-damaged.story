The provider disputes a damaged return, and the arbiter awards part of the deposit
rules: SC-10, SC-11
after: rental-ended.story

when | who    | action                                                                                    | result
+1 h | Cy     | contract.return contract=lease                                                            | ok
+1 h | Mia    | contract.dispute contract=lease digest=digest(a crack)                                    | ok; contract.statusChanged status=DISPUTED
+1 d | Arb    | contract.rule contract=lease waiver=0 endsTerm=no award=301 feeFrom=customer isReturned=yes digest=digest(why) | AWARD_TOO_HIGH max=300
+1 s | Arb    | contract.rule contract=lease waiver=0 endsTerm=no award=120 feeFrom=customer isReturned=yes digest=digest(why) | ok; contract.disputeEnded fee=20; contract.closed toProvider=120 refunded=180
     | expect | balance Arb EUR free=20                                                                   |
