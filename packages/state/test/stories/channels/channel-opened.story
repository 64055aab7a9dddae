Two makers open a channel, and their deposits fill its pool
rules: H-2, H-3, H-7, H-8
participants: Mia maker, Max maker, Moe maker, Arb arbiter, Cy no role
balances: Mia 100, Max 100
times: due = @1 h

when | who    | action | result
+1 s | Mia    | channel.register registration={name=supply genesis=digest(supply) validators=validators(v1, v2)
                ... arbiter=Arb anchorTimeout=1 d currencies=[{code=EUR decimals=2}]} | ok; channel.registered name=supply
+1 s | Mia    | channel.join channel=channel() validator=key(v1) proof=joinProof(v1, Mia) | ok
+1 s | Mia    | channel.deposit channel=channel() currency=EUR amount=60 deadline=due | WRONG_STATUS
@1 min | Max  | channel.join channel=channel() validator=key(v2) proof=joinProof(v2, Max) | ok; channel.opened
+1 s | Mia    | channel.deposit channel=channel() currency=EUR amount=60 deadline=due | ok; channel.transferSent seq=1
=    | Max    | channel.deposit channel=channel() currency=EUR amount=30 deadline=due | ok; channel.transferSent seq=2
+1 s | Cy     | channel.acknowledge channel=channel() seq=1 certificate=block(3, +0 s, received, 1) proof=entryProof()
                ... | ok; channel.transferDelivered holder=Mia
     | expect | pool {channel=channel() currency=EUR} amount=90 |
