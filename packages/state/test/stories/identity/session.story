A session key can only use its listed operations, within its spending limit and lifetime
rules: I-8, L-8
participants: Mia maker, Cy no role
balances: Mia 1000
times: end = @10 d

when  | who                   | action                                                  | result
+1 s  | Mia                   | session.grant key=key(till) ops=[pay.transfer] limits=[{currency=EUR left=100}] until=end
                                ... proof=possession(session, till, Mia) -> sess till | ok; session.granted session=till until=end
+1 s  | Mia with session till | pay.transfer to=Cy currency=EUR amount=60               | ok; pay.transferred from=Mia to=Cy
+1 s  | Mia with session till | pay.transfer to=Cy currency=EUR amount=41               | SPENDING_LIMIT
+1 s  | Mia with session till | lot.release lot=Cy                                      | OUT_OF_SCOPE
      | expect                | session till limits=[{currency=EUR left=40}] revoked=no |
end   | Mia with session till | pay.transfer to=Cy currency=EUR amount=40               | ok; runs session.expires session=till;
                                ... session.expired grantor=Mia
+1 ns | Mia with session till | pay.transfer to=Cy currency=EUR amount=1                | SESSION_OVER
      | expect                | balance Cy EUR free=100                                 |
