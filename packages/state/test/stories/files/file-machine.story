A file restricted to certified machines goes only to the key in the certificate, even after the maker takes over the machine's key
rules: F-6
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Mia    | machine.register type=fabricator model="Jet 5" serial=M1 site="" region="" tags=[] key=key(press)
                 ... proof=possession(machine, press, Mia) -> mach press | ok
+1 s  | Std    | standard.publish code="VDI 2617" version=1 digest=digest(the text) auditMaxAge=180 d -> stnd gauging | ok
+1 s  | Std    | accreditation.grant standard=gauging holder=Ivo office=lab until=@900 d          | ok
=     | Mia    | assessor.appoint assessor=Ivo | ok
+1 s  | Ivo    | certificate.issue subject={machine id=press} standard=gauging verdict=PASS values=[] digest=digest(audit)
                 ... encryptionKey=key(sealed in the press) -> cert approved | ok
+1 s  | Ada    | file.restrict subject={version id=d1} restriction={machine standard=gauging}                   | ok; file.restricted
+1 s  | Mia    | file.request file=plan reason={licence licence=five} recipient=key(laptop) fee={currency=EUR amount=300} | RESTRICTION_UNMET
+1 s  | Mia with machine press | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(sealed in the press) fee={currency=EUR amount=300} | FEE_NOT_AGREED
+1 s  | Mia    | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(sealed in the press) fee={currency=EUR amount=300} | ok
+1 s  | Mia with machine press | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(sealed in the press) -> freq own | ok
      | expect | request own requester=Mia machine=press                                          |
+1 s  | Mia    | machine.rotate machine=press key=key(mine) proof=possession(machine, mine, Mia)  | ok
+1 s  | Mia with machine mine | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(mine) | RECIPIENT_MISMATCH
# Another maker cannot borrow the certificate.
+1 s  | Ada    | file.restrict subject={version id=d1} restriction={certificate standard=gauging}               | ok
+1 s  | Max    | licence.take version=d1 quota=1 until=@100 d -> licn maxs                        | ok
+1 s  | Max    | file.request file=plan reason={licence licence=maxs certificate=approved} recipient=key(laptop) fee={currency=EUR amount=300} | RESTRICTION_UNMET
+1 s  | Mia    | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(laptop) | ok
+1 s  | Ivo    | certificate.revoke certificate=approved reason=digest(opened)                    | ok
+1 s  | Mia    | file.request file=plan reason={licence licence=five certificate=approved} recipient=key(laptop) | RESTRICTION_UNMET
