Lots can be registered under a programme only within its period and capacity
rules: Q-3, B-1
after: certified-supplier.story

when         | who    | action                                  | result
first - 1 ns | Sue    | lot.register class=PA12 unit=mg quantity=10 programme=powder producedAt=@1 s digest=digest(a)
                        ... | NOT_IN_PERIOD
first        | Sue    | lot.register class=PA12 unit=mg quantity=400 programme=powder producedAt=first digest=digest(a)
                        ... -> lot early | ok
+1 d         | Sue    | lot.register class=PA11 unit=mg quantity=10 programme=powder producedAt=first digest=digest(a)
                        ... | PROGRAMME_MISMATCH
+1 s         | Mia    | lot.register class=PA12 unit=mg quantity=10 programme=powder producedAt=first digest=digest(a)
                        ... | ROLE_MISSING
+1 s         | Sue    | lot.register class=PA12 unit=mg quantity=601 programme=powder producedAt=first digest=digest(a)
                        ... | CAPACITY_EXCEEDED
last         | Sue    | lot.register class=PA12 unit=mg quantity=600 programme=powder producedAt=first digest=digest(a)
                        ... -> lot late | ok; lot.registered lot=late quantity=600; runs programme.ends programme=powder; programme.ended
             | expect | programme powder status=ENDED used=1000 |
+1 ns        | Sue    | lot.register class=PA12 unit=mg quantity=1 programme=powder producedAt=first digest=digest(a)
                        ... | NOT_IN_PERIOD to=last
