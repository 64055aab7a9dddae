A third member joins, the validators sign two results for one height, and the arbiter divides the pool
rules: H-3, H-12, H-13
after: channel-opened.story

when  | who    | action | result
+1 s  | Moe    | channel.join channel=channel() validator=key(v3) proof=joinProof(v3, Moe) | ok
+1 s  | Cy     | channel.anchor channel=channel() update={changes changes=[handover(v1, v2, v3)]} | ok; channel.memberAdded account=Moe
@1 d  | Cy     | channel.reportFork channel=channel() certificate=block(9, @1 h) other=block(9, @2 h) | ok; channel.closed reason=fork
@15 d | Arb    | channel.rule channel=channel() payouts=[{account=Moe currency=EUR amount=90}] | STILL_WAITING
+1 ns | Arb    | channel.rule channel=channel() payouts=[{account=Moe currency=EUR amount=90}] | ok; channel.paidOut to=Moe amount=90
      | expect | channel channel() status=SETTLED |
