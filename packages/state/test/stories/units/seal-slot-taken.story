A slot of a unit holds only one seal
rules: SE-3
after: seal.story

when | who     | action                                                                                        | result
+1 s | SealIss | seal.provision uid=uid(spare) chip=chip(spare) response=attestation(spare, SealIss) -> seal s2 | ok
+1 s | Cy      | seal.bind seal=s2 unit=b1 slot=lid response=binding(spare, s2, b1, lid)                       | SLOT_TAKEN
