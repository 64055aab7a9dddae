A customer's file that was never uploaded is removed when the validators report it
rules: F-12
participants: Reg registrar
validators: Reg

when | who                           | action | result
+1 s | Reg                           | participant.admit key=key(Nova) digest=digest(Nova) country=DE
                                       ... proof=possession(participant, Nova, digest(Nova), profile(none, DE), Reg) -> acct Nova | ok
+1 s | Reg with key Nova             | file.register size=1 mediaType=text/plain digest=digest(note) -> file note | ok
+3 d | Reg                           | file.reportMissing files=[note] | NOT_PERMITTED
+1 s | Reg with key validator of Reg | file.reportMissing files=[note] | ok; file.removed
