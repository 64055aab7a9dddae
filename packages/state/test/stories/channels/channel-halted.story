A halted channel closes after the grace period, and its pool is divided by the proven balances
rules: H-5, H-11, H-13, H-17
after: channel-opened.story

when  | who    | action | result
@2 d  | Mia    | channel.requestClose channel=channel() | ok
+1 h  | Cy     | channel.anchor channel=channel() update={block certificate=block(9, @2 d) head=head()}
                 ... | ok; channel.closeRequestCancelled
@3 d  | Mia    | channel.requestClose channel=channel() | STILL_WAITING
+1 ns | Mia    | channel.requestClose channel=channel() | ok
+3 d  | clock  | waits | runs channel.graceEnds; channel.closed reason=timeout
      | expect | transfer {channel=channel() seq=2} status=UNRESOLVED |
+1 h  | Mia    | channel.claim channel=channel() currency=EUR certificate=block(9, @2 d, paid, Max, Mia, 5, EUR)
                 ... link=claimed(link) inflows=claimed(inflows) balances=claimed(balances) | ok; channel.claimed
+28 d | clock  | waits | runs channel.payoutDue; channel.settled basis=default
      | expect | balance Max EUR free=95 |
