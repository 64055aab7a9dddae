A delegate uses its own quota and cannot act once it is suspended
rules: L-9, L-7, I-9
participants: Reg registrar, Mia maker, Otto maker, Nova new
balances: Mia 1000
parameters: quotaOps 100

when   | who          | action                                                         | result
@1 h   | Reg          | participant.register key=key(Nova)
                        ... proof=possession(participant, Nova, digest(Nova GmbH), profile(none, DE), Reg) legalDigest=digest(Nova GmbH) country=DE
                        ... -> acct Nova | ok
=      | Mia          | delegation.offer to=Nova ops=[pay.transfer] limits=[{currency=EUR left=500}] until=@9 d -> dlgt paper | ok
=      | Nova         | delegation.accept from=Mia delegation=paper                    | ok
+1 min | Nova for Mia | 60 x pay.transfer to=Otto currency=EUR amount=1                | ok
=      | Nova for Mia | 41 x pay.transfer to=Otto currency=EUR amount=1                | QUOTA
=      | Mia          | 60 x pay.transfer to=Otto currency=EUR amount=1                | ok
+1 min | Reg          | participant.suspend participant=Nova                           | ok
+1 s   | Nova for Mia | pay.transfer to=Otto currency=EUR amount=1                     | SUSPENDED
       | expect       | delegation {from=Mia to=Nova} limits=[{currency=EUR left=440}] |
       | expect       | balance Otto EUR free=120                                      |
