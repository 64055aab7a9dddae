A stolen session key uses at most half of the sessions' quota, and more sessions do not add quota
rules: L-9, L-8
participants: Mia maker, Cy no role, Nova new
balances: Mia 1000
parameters: quotaOps 100, unregisteredOps 10, selfRegistration 1

when   | who                                        | action                                        | result
@1 min | Mia                                        | session.grant key=key(stolen) ops=[pay.transfer, machine.register] limits=[{currency=EUR left=900}] until=@9 d
                                                      ... proof=possession(session, stolen, Mia) -> sess stolen | ok
=      | Mia                                        | session.grant key=key(till) ops=[pay.transfer, machine.register] limits=[{currency=EUR left=900}] until=@9 d
                                                      ... proof=possession(session, till, Mia) -> sess till | ok
=      | Mia                                        | session.grant key=key(spare) ops=[pay.transfer, machine.register] limits=[{currency=EUR left=900}] until=@9 d
                                                      ... proof=possession(session, spare, Mia) -> sess spare | ok
+1 s   | Mia with session stolen                    | 50 x pay.transfer to=Cy currency=EUR amount=1 | ok
=      | Mia with session stolen                    | pay.transfer to=Cy currency=EUR amount=1      | QUOTA
# Expired transactions are charged without a quota check, but only to the key that signed them.
=      | Mia with session stolen valid until @1 min | 64 x pay.transfer to=Cy currency=EUR amount=1 | EXPIRED
=      | Mia with session till                      | 49 x pay.transfer to=Cy currency=EUR amount=1 | ok
=      | Mia with session spare                     | pay.transfer to=Cy currency=EUR amount=1      | ok
=      | Mia with session spare                     | pay.transfer to=Cy currency=EUR amount=1      | QUOTA

# The thief cannot create machine keys, which would use the quota of Mia's machines.
+1 min | Mia with session stolen                    | machine.register type=reader model=R serial=1 site="" region="" tags=[] key=key(fake)
                                                      ... proof=possession(machine, fake, Mia) | NOT_PERMITTED

# A revoked key does not use the quota that newcomers need to register.
+1 s   | Mia                                        | session.revoke session=stolen                 | ok
=      | Mia with session stolen                    | 64 x pay.transfer to=Cy currency=EUR amount=1 | SESSION_OVER
=      | Nova                                       | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(none, DE))
                                                      ... legalDigest=digest(Nova GmbH) country=DE | ok
