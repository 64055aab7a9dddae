An accreditation expires or is revoked, and expiry does not clear a suspension
rules: Q-2, Q-4
after: certified-supplier.story
times: end = @100 d

when  | who    | action                                                                               | result
first | Std    | accreditation.grant standard=iso holder=Mia office=lab until=end -> accr short       | ok
=     | Std    | accreditation.grant standard=iso holder=Ivo office=auditor until=end -> accr doubted | ok
=     | Sue    | assessor.appoint assessor=Mia | ok
+1 s  | Sue    | lot.register class=PA12 unit=mg quantity=10 programme=powder producedAt=first digest=digest(a) -> lot drum | ok
+1 s  | Mia    | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) -> cert dry | ok
+1 s  | Std    | accreditation.grant standard=iso holder=Mia office=lab until=end                     | DUPLICATE
+1 s  | Std    | accreditation.suspend accreditation=doubted reason=digest(late)                      | ok
end   | Mia    | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) -> cert again
                 ... | ok; runs accreditation.expires; runs accreditation.expires
      | expect | accreditation short status=EXPIRED                                                   |
      | expect | accreditation doubted status=EXPIRED suspendedAt=@1 d 4 s                            |
+1 ns | Mia    | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) | NOT_ACCREDITED
# Certificates issued before the expiry stay valid, unless the accreditation is later revoked.
      | expect | certificate dry effectiveStatus=VALID                                                |
+1 s  | Std    | accreditation.revoke accreditation=short reason=digest(forged)                       | ok; accreditation.revoked
      | expect | certificate dry effectiveStatus=FLAGGED                                              |
+1 s  | Std    | accreditation.revoke accreditation=short reason=digest(forged)                       | WRONG_STATUS
