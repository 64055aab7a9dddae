Once the standards body takes over a suspension only it can reinstate the programme, and revocation is final
rules: Q-3
after: certified-supplier.story

when   | who    | action                                                            | result
first  | Cert   | programme.suspend programme=powder reason=digest(dust)            | ok; programme.suspended by=Cert
+1 s   | Sue    | lot.register class=PA12 unit=mg quantity=1 programme=powder producedAt=first digest=digest(a) | WRONG_STATUS
+1 s   | Std    | programme.suspend programme=powder reason=digest(dust everywhere) | ok; programme.suspended by=Std
+1 s   | Cert   | programme.reinstate programme=powder                              | NOT_YOURS
+1 s   | Std    | programme.reinstate programme=powder                              | ok; programme.reinstated by=Std
+1 s   | Sue    | lot.register class=PA12 unit=mg quantity=1 programme=powder producedAt=first digest=digest(a) -> lot one | ok
+1 s   | Cert   | programme.revoke programme=powder reason=digest(dust again)       | ok; programme.revoked by=Cert
+1 s   | Std    | programme.reinstate programme=powder                              | WRONG_STATUS
@301 d | clock  | waits                                                             | nothing
       | expect | programme powder status=REVOKED used=1                            |
