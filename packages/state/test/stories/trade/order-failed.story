After an order fails, the maker must pay royalties on the unit it made before selling it
rules: U-5, J-1
participants: Ada designer, Mia maker, Cy no role, Max no role, Arb arbiter, Backup arbiter
balances: Mia 1000, Cy 5000
times: due = @20 d

when | who                      | action                                          | result
+1 s | Ada                      | design.claim claim=claim(Ada, bracket, salt)    | ok
+2 s | Ada                      | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                                  ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                                  ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=100 characteristics=[]
                                  ... -> dsgn brackets, vers bracket | ok
+1 s | Mia                      | machine.register type=fabricator model=P400 serial=A1 site="" region="" tags=[] key=key(printer)
                                  ... proof=possession(machine, printer, Mia) -> mach printer | ok
+1 s | Cy                       | order.place maker=Mia agreement={version=bracket currency=EUR inspectionFee=0 lateMax=0 s lateBpsPerDay=0
                                  ... lateCapBps=0 window=2 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[]
                                  ... activation=buyer bond=20 arbiter=Arb arbiterFee=10 termsDigest=digest(terms)
                                  ... jurisdiction=DE market=EU quantity=2} unitPrice=500 acceptBy=@10 d dueAt=due -> ordr two | ok
+1 s | Mia                      | order.accept order=two                          | ok
+1 s | Mia                      | job.open purpose={order order=two} machine=printer lots=[] quantity=2 settingsDigest=digest(settings) dueBy=@60 d -> job batch
                                  ... | ok; order.statusChanged status=MAKING
+1 s | Mia with machine printer | job.start job=batch content=digest(bracket)     | ok
+1 s | Mia with machine printer | job.produce job=batch units=[{serial=B-1 fingerprints=[]}] scrap=0 consumed=[] -> unit b1 | ok
     | expect                   | unit b1 status=MADE royalty=DUE market=EU       |
+1 s | Mia                      | unit.offer unit=b1 what=both to=Max until=@60 d | WRONG_STATUS
+1 s | Mia                      | unit.regularise unit=b1                         | WRONG_STATUS
# The buyer gets the bond. The maker keeps the unit, with royalties still due.
due  | clock                    | waits                                           | runs order.periodEnds order=two;
                                  ... job.aborted job=batch made=1; order.statusChanged status=OVERDUE
+1 s | Mia                      | unit.regularise unit=b1                         | WRONG_STATUS
+14 d | clock                    | waits                                           | runs order.periodEnds order=two; order.settled units=0 voided=1
     | expect                   | balance Cy EUR free=5010                        |
+1 s | Mia                      | unit.offer unit=b1 what=both to=Max until=@60 d | WRONG_STATUS
+1 s | Mia                      | unit.regularise unit=b1                         | ok; design.royaltiesPaid version=bracket; unit.paid owner=Mia
     | expect                   | balance Ada EUR free=100                        |
+1 s | Mia                      | unit.offer unit=b1 what=both to=Max until=@60 d | ok
