Raising a programme's capacity needs a new audit, and capacity cannot drop below the amount used
rules: Q-3
after: certified-supplier.story

when  | who   | action                                                                                        | result
first | Sue   | lot.register class=PA12 unit=mg quantity=700 programme=powder producedAt=first digest=digest(a) -> lot made | ok
+1 s  | Cert  | programme.amend programme=powder capacity=2000                                                | AUDIT_MISSING
+1 s  | Cert  | programme.amend programme=powder capacity=2000 audit=good                                     | AUDIT_NOT_NEW
+1 d  | Aud   | audit.record programme=powder verdict=PASS digest=digest(second visit) -> audt second         | ok
+1 s  | Cert2 | programme.amend programme=powder capacity=2000 audit=second                                   | NOT_YOURS
+1 s  | Cert  | programme.amend programme=powder capacity=2000 audit=second                                   | ok;
                ... programme.amended capacity=2000 by=Cert
+1 s  | Cert  | programme.amend programme=powder capacity=699                                                 | CAPACITY_BELOW_USED
+1 s  | Cert  | programme.amend programme=powder capacity=700                                                 | ok
+1 s  | Sue   | lot.register class=PA12 unit=mg quantity=1 programme=powder producedAt=first digest=digest(a) | CAPACITY_EXCEEDED
