A registrar publishes and removes the address of its server
rules: I-25
participants: Reg registrar, Cy no role

when  | who    | action                                           | result
+1 s  | Cy     | participant.setServer url="https://example.org"  | ROLE_MISSING
+1 s  | Reg    | participant.setServer url="https://example.org"  | ok; participant.serverSet participant=Reg
+1 s  | Reg    | participant.setServer                            | ok
