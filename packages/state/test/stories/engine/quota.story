A participant's key and its sessions have separate 20-second quotas, which count refused operations too
rules: L-9
participants: Mia maker, Cy no role
balances: Mia 1000
parameters: quotaOps 100

when        | who                   | action                                           | result
@1 min      | Mia                   | session.grant key=key(till) ops=[pay.transfer] limits=[{currency=EUR left=900}] until=@9 d
                                      ... proof=possession(session, till, Mia) -> sess till | ok
+1 s        | Mia                   | 53 x pay.transfer to=Cy currency=EUR amount=1    | ok
+1 s        | Mia                   | 40 x pay.transfer to=Cy currency=EUR amount=1000 | INSUFFICIENT_FUNDS
=           | Mia                   | pay.transfer to=Cy currency=EUR amount=1         | QUOTA
=           | Mia with session till | 40 x pay.transfer to=Cy currency=EUR amount=1    | ok
=           | Mia with session till | 11 x pay.transfer to=Cy currency=EUR amount=1    | QUOTA
=           | Cy                    | pay.transfer to=Mia currency=EUR amount=1        | ok
# The grant costs 7, and leaves the quota window after twenty seconds.
@1 min 20 s | Mia                   | pay.transfer to=Cy currency=EUR amount=1         | QUOTA
+1 ns       | Mia                   | 7 x pay.transfer to=Cy currency=EUR amount=1     | ok
=           | Mia                   | pay.transfer to=Cy currency=EUR amount=1         | QUOTA
