Minting is limited to the attested reserves and stops when the attestation expires
rules: L-22
participants: Iss issuer, Att attestor, Mia maker
times: stale = @10 d

when  | who    | action                                                                  | result
+1 s  | Iss    | currency.mint currency=EUR to=Mia amount=1                              | ATTESTATION_EXPIRED
+1 s  | Iss    | currency.attest currency=EUR amount=100 until=stale digest=digest(bank) | NOT_YOURS
+1 s  | Att    | currency.attest currency=EUR amount=100 until=stale digest=digest(bank) | ok; currency.attested amount=100 until=stale
+1 s  | Iss    | currency.mint currency=EUR to=Mia amount=101                            | RESERVES_EXCEEDED
+1 s  | Iss    | currency.mint currency=EUR to=Mia amount=60                             | ok; currency.minted to=Mia amount=60
=     | Iss    | currency.mint currency=EUR to=Iss amount=41                             | RESERVES_EXCEEDED
stale | Iss    | currency.mint currency=EUR to=Iss amount=40                             | ok
+1 ns | Iss    | currency.burn currency=EUR amount=40                                    | ok; currency.burned amount=40
=     | Iss    | currency.mint currency=EUR to=Iss amount=40                             | ATTESTATION_EXPIRED
      | expect | currency EUR supply=60 attested=100                                     |
