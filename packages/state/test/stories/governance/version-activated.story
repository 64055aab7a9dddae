A vote activates a new ledger version at a future height
rules: G-5, L-18
participants: Reg registrar, Reg2 registrar, Cert certifier

when | who    | action                                                                                 | result
+1 s | Reg    | proposal.open action={version.activate version=100 height=1} closesAt=+1 d               | HEIGHT_PASSED
@1 d | Reg    | proposal.open action={version.activate version=100 height=40} closesAt=+1 d -> prop next | ok
=    | Reg2   | proposal.vote proposal=next approves=yes                                               | ok
=    | Cert   | proposal.vote proposal=next approves=yes                                               | ok; proposal.passed executesAt=@8 d
@8 d | clock  | waits
                ... | runs proposal.executes proposal=next; version.activated version=100 height=40
     | expect | proposal next status=EXECUTED                                                          |
+1 s | Reg    | proposal.open action={version.activate version=101 height=40} closesAt=+1 d              | VERSION_ORDER
+1 s | Reg    | proposal.open action={version.activate version=101 height=41} closesAt=+1 d              | ok
