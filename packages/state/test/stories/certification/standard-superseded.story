Superseding and withdrawing a standard does not stop its existing programmes
rules: Q-1
after: certified-supplier.story

when  | who    | action                                                                                 | result
first | Std    | standard.supersede standard=iso version=2015 digest=digest(new) auditMaxAge=180 d      | VERSION_NOT_HIGHER
+1 s  | Std    | standard.supersede standard=iso version=2026 digest=digest(new) auditMaxAge=180 d -> stnd newer
                 ... | ok; standard.superseded standard=iso by=newer
+1 s  | Mia    | programme.apply standard=iso class=steel unit=mg capacity=5 from=first to=last         | STANDARD_NOT_CURRENT
+1 s  | Std    | accreditation.grant standard=iso holder=Ivo office=auditor until=@1000 d -> accr ofIvo | ok
+1 s  | Std    | standard.withdraw standard=iso                                                         | ok; standard.withdrawn
+1 s  | Otto   | certificate.issue subject={lot id=iso} standard=iso verdict=PASS values=[] digest=digest(r)
                 ... | STANDARD_NOT_CURRENT
+1 s  | Std    | accreditation.grant standard=iso holder=Mia office=lab until=@1000 d                   | STANDARD_NOT_CURRENT
+1 s  | Sue    | lot.register class=PA12 unit=mg quantity=1 programme=powder producedAt=first digest=digest(a) -> lot on | ok
      | expect | standard iso status=WITHDRAWN                                                          |
      | expect | standard newer status=CURRENT version=2026                                             |
+1 s  | Cy     | standard.publish code="ISO 9001" version=1 digest=digest(mine) auditMaxAge=1 d         | ROLE_MISSING
