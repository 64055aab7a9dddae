A seal is falsely reported, suspended, found to be cloned, and replaced by an attested seal
rules: SE-3, SE-5, SE-6, SE-7
after: seal.story

when   | who     | action                                                    | result
+1 s   | Max     | seal.report seal=s1 currency=EUR digest=digest(looks odd) | NOT_YOURS
+1 s   | Cy      | unit.offer unit=b1 what=custody to=Max until=@30 d        | ok
+1 s   | Max     | unit.accept unit=b1 what=custody                          | ok
+1 s   | Max     | seal.report seal=s1 currency=EUR digest=digest(looks odd) | ok; seal.suspected by=Max isCloned=no
       | expect  | balance Max EUR free=1000 held=1000                       |
+14 d  | clock   | waits                                                     | runs seal.caseEnds seal=s1; seal.cleared by=none
       | expect  | balance Max EUR free=2000 held=0                          |
+1 s   | Cy      | seal.suspend seal=s1                                      | ok; seal.suspended by=Cy
+1 s   | SealIss | seal.resume seal=s1                                       | NOT_YOURS
+1 s   | Cy      | seal.resume seal=s1                                       | ok; seal.resumed by=Cy
# Two responses with the same counter prove that the chip was cloned.
+1 s   | Ivo     | seal.reportClone seal=s1 first=cloneResponse(lid, one) second=cloneResponse(lid, one) | EVIDENCE_INVALID
+1 s   | Ivo     | seal.reportClone seal=s1 first=cloneResponse(lid, one) second=cloneResponse(lid, another) | ok; seal.suspected isCloned=yes
+1 s   | Arb     | seal.clear seal=s1 isGenuine=no digest=digest(two chips)  | ok; seal.retired unit=b1
+1 s   | SealIss | seal.provision uid=uid(base) chip=chip(base) response=attestation(base, SealIss) -> seal s2 | ok
+1 s   | SealIss | seal.retire seal=s2                                       | ok; seal.discarded by=SealIss
# A keyless chip needs two verifiers. A certifier activates it, because the unit has left its maker.
+1 s   | SealIss | seal.provision uid=uid(back) chip={attested verifiers=[Ivo, Max] threshold=2 binder=Cy} -> seal s3 | ok
+1 s   | Max     | unit.offer unit=b1 what=custody to=Cy until=@60 d         | ok
+1 s   | Cy      | unit.accept unit=b1 what=custody                          | ok
+1 s   | Cy      | seal.bind seal=s3 unit=b1 slot=back                       | ok; seal.bound slot=back
+1 s   | Ivo     | seal.attest seal=s3 height=latestHeight() salt=salt() purpose={activate} by=Cert counter=7 tampered=no | ok
+5 min | clock   | waits                                                     | runs seal.attestationEnds seal=s3
+1 s   | Ivo     | seal.attest seal=s3 height=latestHeight() salt=salt() purpose={activate} by=Cert counter=8 tampered=no | ok
=      | Max     | seal.attest seal=s3 height=latestHeight() salt=salt() purpose={activate} by=Cert counter=8 tampered=no | ok; seal.activated by=Cert
       | expect  | seal s3 status=ACTIVE counter=8                           |
