When two conflicting batches do not fit in one transaction, the first is deposited for an hour and the second submitted
rules: G-6
participants: Cert certifier, Cy no role, Mia maker

when     | who   | action                                                            | result
@1 d     | Cy    | evidence.deposit batch=batch(validator of Cert, one)              | ok;
                   ... evidence.deposited lane=key(validator of Cert) until=@1 d 1 h
+1 s     | Cy    | evidence.submit proof={batch batch=batch(validator of Cert, one)} | EVIDENCE_INVALID
# A deposit can only be used by the participant that made it.
+1 s     | Mia   | evidence.submit proof={batch batch=batch(validator of Cert, two)} | EVIDENCE_INVALID
+1 s     | Mia   | evidence.deposit batch=batch(validator of Cert, two)              | ok
@1 d 1 h | Cy    | evidence.submit proof={batch batch=batch(validator of Cert, two)} | ok;
                   ... validator.suspended participant=Cert offence=doubleBatch
+3 s     | clock | waits                                                             | runs evidence.depositEnds lane=key(validator of Cert) by=Mia
