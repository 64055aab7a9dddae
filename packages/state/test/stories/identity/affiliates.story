An auditor cannot audit an affiliate, and one registrar can end only an affiliation that it recorded alone
rules: I-4, Q-3
after: certified-supplier.story

when | who    | action                                                            | result
@1 d | Aud    | participant.affiliate participant=Aud other=Sue                   | CONSENT_UNPROVEN
+1 s | Aud    | participant.affiliate participant=Aud other=Sue consent={until=@9 d signature=consent(Aud, Sue, @9 d)}
                ... | DEADLINE_OUT_OF_BOUNDS
@2 d | Aud    | participant.affiliate participant=Aud other=Sue consent={until=@2 d signature=consent(Aud, Sue, @2 d)}
                ... | ok; participant.affiliated participant=Aud other=Sue
     | expect | participant Sue affiliates=[Aud]                                  |
+1 s | Aud    | audit.record programme=powder verdict=PASS digest=digest(friends) | NOT_INDEPENDENT
+1 s | Sue    | participant.separate participant=Aud other=Sue                    | ROLE_MISSING
+1 s | Reg    | participant.separate participant=Aud other=Sue                    | ok
+1 s | Reg    | participant.affiliate participant=Ivo other=Sue                   | ok
+1 s | Reg    | participant.separate participant=Ivo other=Sue                    | ok; participant.separated participant=Ivo other=Sue
     | expect | participant Sue affiliates=[Aud]                                  |
