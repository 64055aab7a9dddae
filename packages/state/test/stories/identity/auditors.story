A company gives an auditor read access, and a rival's refusals do not show it
rules: I-29
participants: Aud auditor, Mia maker, Max maker

when  | who | action                                                   | result
+1 s  | Max | auditor.revoke company=Mia auditor=Aud                   | NOT_YOURS
+1 s  | Aud | auditor.accept company=Mia                               | NOT_FOUND
+1 s  | Mia | auditor.grant auditor=Aud areas=[orders] until=@366 d    | DEADLINE_OUT_OF_BOUNDS
+1 s  | Mia | auditor.grant auditor=Aud areas=[production] until=@10 d | ok; auditor.granted company=Mia auditor=Aud
+1 s  | Aud | auditor.accept company=Mia                               | ok; auditor.accepted
+1 s  | Max | auditor.revoke company=Mia auditor=Aud                   | NOT_YOURS
@11 d | Aud | auditor.accept company=Mia                               | DEADLINE_PASSED
+1 s  | Mia | auditor.revoke company=Mia auditor=Aud                   | ok; auditor.revoked
