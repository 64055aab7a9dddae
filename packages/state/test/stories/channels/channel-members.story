In a channel, money arrives and leaves, one member is added and one removed, and the main chain closes it
rules: H-4, H-7, H-14
chain: channel
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Cy no role

when | who    | action | result
+1 s | Cy     | channel.receive channel=channel() seq=1 certificate=block(5, @1 s, sent, 1, account(Reg), 100, USD, @1 h)
                ... proof=entryProof() transfer=entry() | ok; channel.transferReceived holder=Reg
+1 s | Reg    | channel.withdraw channel=channel() currency=USD amount=20 deadline=+1 h | ok
=    | Reg    | pay.transfer to=Cert2 currency=USD amount=30 | ok
+1 s | Reg    | proposal.open action=addition(Nova) closesAt=+1 d -> prop add | ok
     | and    | proposal.open action={member.remove participant=Cert2} closesAt=+1 d -> prop remove |
+1 s | Reg2   | proposal.vote proposal=add approves=yes | ok
=    | Cert   | proposal.vote proposal=add approves=yes | ok
+1 s | clock  | waits | runs proposal.executes proposal=add; member.added account=account(Nova)
+1 s | Reg2   | proposal.vote proposal=remove approves=yes | ok
=    | Cert   | proposal.vote proposal=remove approves=yes | ok
+1 s | clock  | waits | runs proposal.executes proposal=remove; channel.transferSent amount=30; member.removed participant=Cert2
+1 s | Reg    | pay.transfer to=Cert2 currency=USD amount=5 | ok
=    | Cy     | channel.payOut account=account(Cert2) | ok; channel.transferSent holder=Cert2 amount=5
+1 s | Cy     | channel.confirmClosure certificate=block(9, @9 s, closed) record=entry() proof=entryProof() | ok; currency.paused currency=USD
     | expect | currency USD supply=45 paused=yes |
