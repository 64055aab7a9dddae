Either party can revoke a session or delegation, which also cancels its timer
rules: I-8, I-9
participants: Mia maker, Otto maker, Cy no role
balances: Mia 100

when  | who                   | action                                                                  | result
+1 s  | Mia                   | session.grant key=key(till) ops=[pay.transfer] limits=[{currency=EUR left=100}] until=@9 d
                                ... proof=possession(session, till, Mia) -> sess till | ok
=     | Mia                   | session.grant key=key(desk) ops=[pay.transfer] limits=[{currency=EUR left=100}] until=@9 d
                                ... proof=possession(session, desk, Mia) -> sess desk | ok
+1 s  | Mia with session till | session.revoke session=desk                                             | NOT_YOURS
=     | Mia with session till | session.revoke session=till                                             | ok;
                                ... session.revoked session=till grantor=Mia
=     | Mia with session till | pay.transfer to=Cy currency=EUR amount=1                                | SESSION_OVER
=     | Mia                   | session.revoke session=desk                                             | ok
=     | Mia with session desk | pay.transfer to=Cy currency=EUR amount=1                                | SESSION_OVER
+1 s  | Mia                   | delegation.offer to=Cy ops=[pay.transfer] limits=[{currency=EUR left=10}] until=@9 d -> dlgt paper
                                ... | ok
=     | Cy                    | delegation.accept from=Mia delegation=paper                             | ok
=     | Cy for Mia            | pay.transfer to=Otto currency=EUR amount=11                             | SPENDING_LIMIT
=     | Cy for Mia            | pay.transfer to=Otto currency=EUR amount=4                              | ok; pay.transferred from=Mia
      | expect                | delegation {from=Mia to=Cy} accepted=yes limits=[{currency=EUR left=6}] |
+1 s  | Otto                  | delegation.revoke from=Mia to=Cy                                        | NOT_YOURS
=     | Cy                    | delegation.revoke from=Mia to=Cy                                        | ok;
                                ... delegation.revoked delegation=paper
=     | Cy for Mia            | pay.transfer to=Otto currency=EUR amount=1                              | NOT_DELEGATED
@10 d | clock                 | waits                                                                   | nothing
