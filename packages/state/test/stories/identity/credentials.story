An auditor issues credentials and can revoke them until they expire
rules: I-11
participants: Aud auditor, Mia maker, Cy no role
times: end = @9 d

when  | who    | action                                                                            | result
+1 s  | Mia    | credential.issue subject=Cy type=skill digest=digest(d)                           | ROLE_MISSING
+1 s  | Aud    | credential.issue subject=Aud type=skill digest=digest(d)                          | SAME_PARTY
+1 s  | Aud    | credential.issue subject=Mia type=skill digest=digest(d) until=end -> cred first  | ok;
                 ... credential.issued issuer=Aud subject=Mia
=     | Aud    | credential.issue subject=Mia type=skill digest=digest(d) until=end -> cred second | ok
+1 s  | Mia    | credential.revoke credential=first                                                | NOT_YOURS
end   | Aud    | credential.revoke credential=first                                                | ok; credential.revoked
+1 ns | Aud    | credential.revoke credential=second                                               | DEADLINE_PASSED
      | expect | credential first status=REVOKED                                                   |
      | expect | credential second status=VALID until=end                                          |
