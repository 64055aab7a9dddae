A vote schedules a ledger version, and another vote cancels it
rules: G-5, L-18, L-1005
participants: Reg registrar, Reg2 registrar, Cert certifier

when | who                | action | result
+1 s | Reg                | proposal.open action={version.activate version=NEXT_VERSION time=@6 d waivesDelay=no digest=digest(rules)} closesAt=+1 d | NOTICE_TOO_SHORT
@1 d | Reg                | proposal.open action={version.activate version=NEXT_VERSION time=@9 d waivesDelay=no digest=digest(rules)} closesAt=+1 d -> prop next | ok
=    | Reg2               | proposal.vote proposal=next approves=yes | ok
=    | Cert               | proposal.vote proposal=next approves=yes | ok
+1 s | clock              | waits | runs proposal.executes proposal=next; upgrade.scheduled startsAt=@9 d
+1 s | Reg                | validator.rotate key=key(validator of Reg) newKey=key(node2) proof=possession(validator, node2, Reg) | ok
+1 s | Reg with key node2 | validator.setUpgradeReady upgrade={ledger version=NEXT_VERSION} isReady=yes digest=digest(rules) | ok; validator.upgradeReadySet participant=Reg
+1 s | Reg                | proposal.open action={upgrade.cancel} closesAt=+1 d -> prop cancel | ok
=    | Reg2               | proposal.vote proposal=cancel approves=yes | ok
=    | Cert               | proposal.vote proposal=cancel approves=yes | ok
+1 s | clock              | waits | runs proposal.executes proposal=cancel; upgrade.cancelled
