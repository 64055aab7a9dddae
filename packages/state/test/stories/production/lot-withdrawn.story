A lot registered by mistake can be withdrawn within a day if it is unused
rules: B-2, B-1
after: certified-supplier.story

when        | who    | action                                        | result
first       | Sue    | lot.register class=PA12 unit=mg quantity=100 programme=powder producedAt=first digest=digest(a)
                       ... -> lot wrong | ok
=           | Sue    | lot.register class=PA12 unit=mg quantity=100 programme=powder producedAt=first digest=digest(a) -> lot cut
                       ... | ok
=           | Sue    | lot.register class=PA12 unit=mg quantity=100 programme=powder producedAt=first digest=digest(a) -> lot kept
                       ... | ok
+1 s        | Sue    | lot.split lot=cut quantities=[1] -> lot piece | ok
first + 1 d | Sue    | lot.withdraw lot=wrong                        | ok; lot.withdrawn programme=powder quantity=100
=           | Sue    | lot.withdraw lot=cut                          | LOT_ALREADY_USED
+1 ns       | Sue    | lot.withdraw lot=kept                         | DEADLINE_PASSED
            | expect | programme powder used=200                     |
            | expect | lot wrong status=WITHDRAWN                    |
