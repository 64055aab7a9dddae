A provider that ignores the return cannot keep the deposit
rules: SC-9
after: rental-ended.story

when  | who   | action                         | result
@3 d  | Cy    | contract.return contract=lease | ok
@10 d | clock | waits                          | runs contract.reviewEnds; contract.closed reason=unanswered toProvider=0 refunded=300
