A deposit is refunded, a member withdraws its earnings, and the members close the channel and agree on the rest
rules: H-5, H-8, H-10, H-11, H-13, H-15, H-19
after: channel-opened.story

when | who    | action | result
@2 h | Cy     | channel.refund channel=channel() seq=2 certificate=block(8, due) proof=absence(2) head=head() | STILL_WAITING
+1 s | Cy     | channel.refund channel=channel() seq=2 certificate=block(9, due + 1 ns) proof=absence(2) head=head()
                ... | ok; channel.transferRefunded holder=Max amount=30
+1 s | Cy     | channel.receive channel=channel() seq=1 certificate=block(10, @2 h, sent, 1, Max, 25, EUR, @3 h)
                ... proof=entryProof() transfer=entry() | ok; channel.withdrawalProven height=10
+1 s | Cy     | channel.receive channel=channel() seq=1 certificate=block(13, @2 h, sent, 1, Max, 25, EUR, @3 h)
                ... proof=entryProof() transfer=entry() | CHANNEL_BLOCKS_NEEDED
+1 s | Cy     | channel.receive channel=channel() seq=1 certificate=block(14, @2 h, sent, 1, Max, 25, EUR, @3 h)
                ... proof=entryProof() transfer=entry() | ok; channel.transferReceived holder=Max amount=25
+1 s | Cy     | channel.receive channel=channel() seq=1 certificate=block(14, @2 h, sent, 1, Max, 25, EUR, @3 h)
                ... proof=entryProof() transfer=entry() | DUPLICATE
+1 s | Max    | channel.disclose channel=channel() subject=channelUnit(gear) certificate=block(15, @2 h, unit, gear)
                ... value=entry() proof=entryProof() | ok; channel.disclosed by=Max
+1 s | Mia    | channel.close channel=channel() approves=yes | ok
=    | Max    | channel.close channel=channel() approves=yes | ok; channel.closed reason=agreement
+1 s | Mia    | channel.settle channel=channel() payouts=[{account=Mia currency=EUR amount=35}] | ok
=    | Max    | channel.settle channel=channel() payouts=[{account=Mia currency=EUR amount=35}] | ok; channel.settled basis=agreement
     | expect | balance Mia EUR free=75 |
     | expect | balance Max EUR free=125 |
