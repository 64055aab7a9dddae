A unit is sold atomically, custody can move separately from ownership, and a pledged or flagged unit cannot be sold
rules: U-2, U-6
after: made-for-stock.story
times: last = @10 d

when  | who                     | action                                                                        | result
+1 s  | Mia                     | unit.pledge unit=b1 to=Max                                                    | ok; unit.pledged to=Max
+1 s  | Mia                     | unit.offer unit=b1 what=both to=Cy price={currency=EUR amount=250} until=last | UNIT_PLEDGED
+1 s  | Max                     | unit.release unit=b1                                                          | ok; unit.released by=Max
+1 s  | Mia                     | unit.offer unit=b1 what=both to=Cy price={currency=EUR amount=250} until=last | ok; unit.offered to=Cy
+1 s  | Cy                      | unit.accept unit=b1 what=both price={currency=EUR amount=200}                 | TERMS_CHANGED
+1 s  | Cy                      | unit.accept unit=b1 what=both price={currency=EUR amount=250}                 | ok; pay.transferred amount=250; unit.accepted from=Mia to=Cy
      | expect                  | unit b1 owner=Cy custodian=Cy                                                 |
      | expect                  | balance Cy EUR free=750                                                       |
+1 s  | Cy                      | unit.offer unit=b1 what=custody to=Max until=last                             | ok
+1 s  | Cy                      | unit.rescind unit=b1                                                          | ok; unit.rescinded by=Cy
+1 s  | Cy                      | unit.offer unit=b1 what=custody to=Max until=last                             | ok
+1 s  | Max                     | unit.accept unit=b1 what=custody                                              | ok
+1 s  | Max                     | machine.register type=reader model=R1 serial=A3 site="" region="" tags=[] key=key(reader)
                                  ... proof=possession(machine, reader, Max) -> mach reader | ok
+1 s  | Max with machine reader | unit.condition unit=b1 measured=temperature in=mC min=2000 max=8100 from=@5 s to=@9 s digest=digest(log)
                                  ... | ok; unit.conditionReported max=8100
+1 s  | Max                     | unit.fingerprint unit=b1 fingerprint=digest(scan)                             | ok; unit.fingerprinted by=Max
+1 s  | Max                     | unit.note unit=b1 digest=digest(a scratch) corrects=0                         | ok; unit.noted corrects=0
+1 s  | Max                     | unit.flag unit=b1 flag=stolen                                                 | NOT_YOURS
+1 s  | Cy                      | unit.flag unit=b1 flag=stolen                                                 | ok; unit.flagged flag=stolen
+1 s  | Cy                      | unit.offer unit=b1 what=ownership to=Mia until=last                           | UNIT_FLAGGED
+1 s  | Cy                      | unit.unflag unit=b1                                                           | ok; unit.flagged flag=none
+1 s  | Cy                      | unit.offer unit=b1 what=ownership to=Mia until=last                           | ok
last  | clock                   | waits                                                                         | runs unit.offerExpires unit=b1; unit.offerLapsed unit=b1
+1 ns | Mia                     | unit.accept unit=b1 what=ownership                                            | NOT_YOURS
      | expect                  | unit b1 owner=Cy custodian=Max                                                |
+1 s  | Mia                     | passport.consent isGiven=yes                                                 | ok; passport.consentChanged by=Mia
