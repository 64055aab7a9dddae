A supplier is certified through a standard, accreditations, an application, an audit and a decision
rules: Q-1, Q-2, Q-3
participants: Reg registrar, Std standards, Cert certifier, Cert2 certifier, Aud auditor, Ivo auditor, Otto maker, Sue supplier, Mia maker, Cy no role
balances: Mia 1000
times: first = @1 d, last = @301 d

when | who    | action                                                                                       | result
+1 s | Std    | standard.publish code="ISO 9001" version=2015 digest=digest(the text) auditMaxAge=180 d -> stnd iso
                ... | ok; standard.published code="ISO 9001"
=    | Std    | accreditation.grant standard=iso holder=Cert office=certifier until=@1000 d -> accr ofCert   | ok
=    | Std    | accreditation.grant standard=iso holder=Cert2 office=certifier until=@1000 d -> accr ofCert2 | ok
=    | Std    | accreditation.grant standard=iso holder=Aud office=auditor until=@1000 d -> accr ofAud       | ok
=    | Std    | accreditation.grant standard=iso holder=Otto office=lab until=@1000 d -> accr ofOtto         | ok;
                ... accreditation.granted holder=Otto office=lab
=    | Sue    | assessor.appoint assessor=Aud | ok
=    | Sue    | assessor.appoint assessor=Cert | ok
=    | Sue    | assessor.appoint assessor=Otto | ok
+1 s | Std    | accreditation.grant standard=iso holder=Mia office=auditor until=@1000 d                     | ROLE_MISSING
+1 s | Sue    | programme.apply standard=iso class=PA12 unit=mg capacity=1000 from=first to=last -> prog powder
                ... | ok; programme.applied producer=Sue capacity=1000
+1 s | Ivo    | audit.record programme=powder verdict=PASS digest=digest(findings)                           | NOT_ACCREDITED
+1 s | Aud    | audit.record programme=powder verdict=FAIL digest=digest(findings) -> audt bad               | ok
+1 s | Cert   | programme.certify programme=powder audit=bad                                                 | AUDIT_FAILED
+1 s | Aud    | audit.record programme=powder verdict=PASS digest=digest(findings fixed) -> audt good        | ok; audit.recorded verdict=PASS
+1 s | Cert   | programme.certify programme=powder audit=good                                                | ok;
                ... programme.certified certifier=Cert audit=good
     | expect | programme powder status=ACTIVE used=0 capacity=1000 certifier=Cert                           |
