Rotating a key ends all sessions, and the previous key can only object
rules: I-6, I-8, L-7
participants: Mia maker, Cy no role
balances: Mia 1000

when     | who                   | action                                                                      | result
+1 s     | Mia                   | session.grant key=key(till) ops=[pay.transfer] limits=[{currency=EUR left=100}] until=+10 d
                                   ... proof=possession(session, till, Mia) -> sess till | ok
@1 h     | Mia                   | participant.rotate key=key(newer) proof=possession(participant, newer, Mia) | ok;
                                   ... participant.rotated participant=Mia key=key(newer)
+1 ns    | Mia with session till | pay.transfer to=Cy currency=EUR amount=1                                    | SESSION_OVER
+1 ns    | Mia                   | pay.transfer to=Cy currency=EUR amount=1                                    | NOT_PERMITTED
+1 ns    | Mia with key newer    | pay.transfer to=Cy currency=EUR amount=1                                    | ok
@3 d 1 h | Mia                   | participant.object to=recoveryKey                                           | WRONG_STATUS;
                                   ... runs participant.previousKeyExpires participant=Mia
+1 ns    | Mia                   | participant.object to=recoveryKey                                           | UNKNOWN_SENDER
         | expect                | participant Mia key=key(newer) previousKey=none                             |
+8 d     | clock                 | waits                                                                       | runs session.expires session=till
