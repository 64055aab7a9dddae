Ada stores her design encrypted, attaches it to its version and sets an access fee
rules: F-1, F-4, F-7
after: bracket-designed.story

when  | who    | action                                                                           | result
+1 s  | Std    | custodian.setKey key=key(Std box)                                                | ok; custodian.keySet custodian=Std
=     | Aud    | custodian.setKey key=key(Aud box)                                                | ok
+1 s  | Ada    | file.register size=5000 mediaType=model/3mf digest=digest(ciphertext) encryption={plainDigest=digest(bracket) threshold=2
                 ... shares=[{custodian=Std key=key(Std box) encrypted=key(share of Std) digest=digest(share of Std)},
                 ... {custodian=Aud key=key(Aud box) encrypted=key(share of Aud) digest=digest(share of Aud)}]}
                 ... -> file plan | ok; file.registered registrant=Ada
+1 s  | Ada    | file.setFee file=plan fee={currency=EUR amount=300}                              | ok
=     | Ada    | file.attach file=plan subject={version id=d1} role=content                       | ok; file.attached role=content
=     | Mia    | licence.take version=d1 quota=5 until=@100 d -> licn five                        | ok
