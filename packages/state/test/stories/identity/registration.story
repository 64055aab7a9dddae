Only a registrar can register a participant, and a key cannot be registered twice
rules: I-1, I-2
participants: Reg registrar, Mia maker, Nova new

when | who    | action                                                  | result
+1 s | Mia    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE), Mia)
                ... legalDigest=digest(Nova GmbH) name="Nova GmbH" country=DE | ROLE_MISSING
+1 s | Nova   | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE))
                ... legalDigest=digest(Nova GmbH) name="Nova GmbH" country=DE | REGISTRATION_CLOSED
# This proof of possession names a different registrar.
+1 s | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE), Mia)
                ... legalDigest=digest(Nova GmbH) name="Nova GmbH" country=DE | POSSESSION_UNPROVEN
# The registrar cannot change the name or the country that the applicant signed.
+1 s | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE), Reg)
                ... legalDigest=digest(Nova GmbH) name="Fraud Ltd" country=DE | POSSESSION_UNPROVEN
+1 s | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE), Reg)
                ... legalDigest=digest(Nova GmbH) name="Nova GmbH" country=FR | POSSESSION_UNPROVEN
+1 s | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova GmbH), profile(Nova GmbH, DE), Reg)
                ... legalDigest=digest(Nova GmbH) name="Nova GmbH" country=DE -> acct Nova
                ... | ok; participant.registered participant=Nova by=Reg name="Nova GmbH"
     | expect | participant Nova status=VERIFIED registrar=Reg roles=[] |
+1 s | Reg    | participant.register key=key(Nova) proof=possession(participant, Nova, digest(Nova Ltd), profile(Nova Ltd, GB), Reg)
                ... legalDigest=digest(Nova Ltd) name="Nova Ltd" country=GB | KEY_USED
