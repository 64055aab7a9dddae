With self-registration enabled, a new participant stays unverified until a registrar verifies it
rules: I-1, I-3
participants: Reg registrar, Reg2 registrar, Nova new
parameters: selfRegistration 1

when | who    | action                                                                      | result
+1 s | Nova   | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(none, DE))
                ... legalDigest=digest(Nova GmbH) name=none country=DE -> acct Nova | ok; participant.registered participant=Nova by=none
     | expect | participant Nova status=UNVERIFIED registrar=none                           |
+1 s | Reg    | participant.grant participant=Nova role=maker                               | NOT_VERIFIED
+1 s | Reg2   | participant.verify participant=Nova                                         | ok; participant.verified by=Reg2
+1 s | Reg    | participant.verify participant=Nova                                         | WRONG_STATUS
+1 s | Reg    | participant.grant participant=Nova role=maker                               | ok; participant.granted role=maker by=Reg
     | expect | participant Nova status=VERIFIED registrar=Reg2 roles=[{role=maker by=Reg}] |
