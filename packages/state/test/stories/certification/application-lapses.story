An undecided programme application lapses after ninety days, even with a passed audit
rules: Q-3
after: certified-supplier.story

when  | who    | action                                                                         | result
@2 d  | Mia    | programme.apply standard=iso class=steel unit=mg capacity=50 from=@2 d to=@400 d -> prog steel
                 ... | ok; programme.applied lapsesAt=@92 d
=     | Mia    | assessor.appoint assessor=Aud | ok
+1 s  | Aud    | audit.record programme=steel verdict=PASS digest=digest(findings) -> audt seen | ok
@92 d | clock  | waits                                                                          | runs programme.lapses programme=steel;
                 ... programme.lapsed
+1 ns | Cert   | programme.certify programme=steel audit=seen                                   | WRONG_STATUS
      | expect | programme steel status=LAPSED                                                  |
