A registrar's server admits a customer with a session, and can do nothing else
rules: I-16, I-17
participants: Reg registrar, Mia maker, Nova new
times: end = @10 d

when | who                     | action                                           | result
+1 s | Reg                     | session.grant key=key(server) ops=[participant.admit] limits=[] until=end
                                 ... proof=possession(session, server, Reg) -> sess server | ok; session.granted session=server
+1 s | Reg with session server | participant.admit key=key(Nova) digest=digest(Nova) country=DE
                                 ... proof=possession(participant, Nova, digest(Nova), profile(none, DE), Reg) -> acct Nova
                                 ... | ok; participant.registered participant=Nova by=Reg name=none
     | expect                  | participant Nova status=ADMITTED registrar=Reg memberSince=none |
+1 s | Nova                    | participant.setRecoveryCode recoveryCode=key(code) byBank=no | ok; participant.recoveryCodeSet
+1 s | Reg with session server | participant.verify participant=Nova              | NOT_PERMITTED
+1 s | Reg                     | participant.grant participant=Nova role=maker    | NOT_VERIFIED
+1 s | Reg                     | participant.verify participant=Nova              | ok; participant.verified by=Reg
+1 s | Reg                     | participant.grant participant=Nova role=maker    | ok; participant.granted role=maker
