A machine is calibrated and offered, and its new owner accepts it and rotates its key in one transaction
rules: I-10, L-7, L-5
after: certified-supplier.story

when | who                  | action                                                                           | result
@1 d | Mia                  | machine.register type=instrument model="CMM 7" serial=A1 site="Hall 2" region=DE-BY tags=[steel] key=key(cmm)
                              ... proof=possession(machine, cmm, Mia) -> mach cmm | ok; machine.registered owner=Mia serial=A1
+1 s | Mia                  | machine.register type=instrument model="CMM 7" serial=A1 site="" region="" tags=[] key=key(copy)
                              ... proof=possession(machine, copy, Mia) | DUPLICATE
+1 s | Mia with machine cmm | machine.retire machine=cmm                                                       | NOT_PERMITTED
+1 s | Ivo                  | machine.calibrate machine=cmm standard=iso until=@365 d digest=digest(gauge)     | NOT_ACCREDITED
+1 s | Aud                  | machine.calibrate machine=cmm standard=iso until=@365 d digest=digest(gauge)     | ok;
                              ... machine.calibrated auditor=Aud until=@365 d
+1 s | Aud                  | machine.calibrate machine=cmm standard=iso until=@364 d digest=digest(gauge)     | DEADLINE_OUT_OF_BOUNDS
+1 s | Mia                  | machine.offer machine=cmm to=Otto                                                | ok
+1 s | Otto                 | machine.accept machine=cmm                                                       | machine.accepted from=Mia to=Otto
     | and                  | machine.rotate machine=cmm key=key(fresh) proof=possession(machine, fresh, Otto) | machine.rotated key=key(fresh)
     | expect               | machine cmm owner=Otto key=key(fresh) calibratedUntil=none status=ACTIVE         |
+1 s | Mia                  | machine.suspend machine=cmm                                                      | NOT_YOURS
+1 s | Otto                 | machine.retire machine=cmm                                                       | ok
     | expect               | machine cmm status=RETIRED                                                       |
