A laboratory certifies a lot, and its certificates are flagged while its accreditation is suspended
rules: Q-2, Q-4, Q-5
after: certified-supplier.story

when  | who    | action                                                           | result
first | Sue    | lot.register class=PA12 unit=mg quantity=10 programme=powder producedAt=first digest=digest(a) -> lot drum | ok
+1 s  | Sue    | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) | NOT_ACCREDITED
+1 s  | Otto   | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[{code=melt value=178 unit=C}]
                 ... digest=digest(report) until=@11 d -> cert dry | ok; certificate.issued verdict=PASS issuer=Otto
+1 s  | Otto   | certificate.issue subject={lot id=drum} standard=iso verdict=FAIL values=[{code=water value=9 unit=ppm}]
                 ... digest=digest(report) -> cert wet | ok; certificate.issued verdict=FAIL
      | expect | lot drum certificates=[dry]                       |
      | expect | certificate dry effectiveStatus=VALID                            |
+1 s  | Sue    | certificate.accept certificate=dry                               | ok; certificate.accepted certifier=Otto
+1 d  | Std    | accreditation.suspend accreditation=ofOtto reason=digest(scales) | ok; accreditation.suspended
      | expect | certificate dry effectiveStatus=FLAGGED                          |
      | expect | certificate wet effectiveStatus=FLAGGED                          |
+1 s  | Otto   | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) | NOT_ACCREDITED
+1 s  | Std    | accreditation.reinstate accreditation=ofOtto                     | ok
@11 d | Mia    | certificate.revoke certificate=wet reason=digest(none)           | NOT_YOURS
      | expect | certificate dry effectiveStatus=VALID                            |
+1 ns | Otto   | certificate.revoke certificate=wet reason=digest(wrong drum)     | ok; certificate.revoked by=Otto
      | expect | certificate dry effectiveStatus=EXPIRED                          |
      | expect | certificate wet effectiveStatus=REVOKED revokedBy=Otto           |
+1 s  | Sue    | assessor.dismiss assessor=Otto                                   | ok; assessor.dismissed company=Sue
+1 s  | Otto   | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r) | NOT_APPOINTED
