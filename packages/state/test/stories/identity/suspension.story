A registrar suspends its participant for thirty days, during which it can still receive and redeem money
rules: I-5, L-7
participants: Reg registrar, Reg2 registrar, Cy no role, Iss issuer, Nova new
balances: Cy 100
times: over = @1 d 30 d, free = @1 d 60 d

when  | who                    | action                                                               | result
+1 s  | Reg                    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(none, DE), Reg)
                                 ... legalDigest=digest(Nova GmbH) country=DE -> acct Nova | ok
+1 s  | Cy                     | pay.transfer to=Nova currency=EUR amount=99                          | ok
+1 s  | Nova                   | session.grant key=key(till) ops=[pay.transfer] limits=[{currency=EUR left=9}] until=+90 d
                                 ... proof=possession(session, till, Nova) -> sess till | ok
+1 s  | Reg2                   | participant.suspend participant=Nova                                 | NOT_YOURS
@1 d  | Reg                    | participant.suspend participant=Nova                                 | ok;
                                 ... participant.suspended participant=Nova until=over by=Reg
+1 s  | Nova                   | pay.transfer to=Cy currency=EUR amount=1                             | SUSPENDED
+1 s  | Nova with session till | pay.transfer to=Cy currency=EUR amount=1                             | SESSION_OVER
+1 s  | Cy                     | pay.transfer to=Nova currency=EUR amount=1                           | ok
+1 s  | Nova                   | pay.redeem currency=EUR amount=100 payout=digest(iban) -> hold way   | ok; pay.redeeming holder=Nova
+1 s  | Iss                    | currency.lock hold=way lock=digest(one)                              | ok
+1 s  | Iss                    | currency.honour hold=way                                             | ok; currency.honoured amount=100
over  | Nova                   | pay.transfer to=Cy currency=EUR amount=1                             | SUSPENDED;
                                 ... runs participant.suspensionEnds participant=Nova; participant.reinstated by=none
      | expect                 | participant Nova status=VERIFIED suspendedUntil=none                 |
+1 ns | Nova                   | pay.transfer to=Cy currency=EUR amount=1                             | INSUFFICIENT_FUNDS
# The cool-down stops a registrar from chaining suspensions indefinitely.
free  | Reg                    | participant.suspend participant=Nova                                 | COOLDOWN
+1 ns | Reg                    | participant.suspend participant=Nova                                 | ok
+29 d | Reg                    | participant.reinstate participant=Nova                               | ok; participant.reinstated by=Reg
