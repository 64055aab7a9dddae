A programme's certifier blocks a lot, after which its owner can only record losses
rules: B-2
after: certified-supplier.story

when  | who    | action                                    | result
first | Sue    | lot.register class=PA12 unit=mg quantity=100 programme=powder producedAt=first digest=digest(a) -> lot barrel
                 ... | ok
+1 s  | Cert2  | lot.block lot=barrel reason=digest(smell) | NOT_YOURS
+1 s  | Cert   | lot.block lot=barrel reason=digest(smell) | ok; lot.blocked by=Cert
      | expect | lot barrel status=BLOCKED                 |
+1 s  | Sue    | lot.split lot=barrel quantities=[1]       | WRONG_STATUS
+1 s  | Sue    | lot.lose lot=barrel quantity=40           | ok
+1 s  | Sue    | lot.unblock lot=barrel                    | NOT_YOURS
+1 s  | Std    | lot.unblock lot=barrel                    | ok; lot.unblocked by=Std
      | expect | lot barrel status=OPEN left=60 lost=40    |
