A seal is bound to a bracket and activated by the inspector, and the buyer proves that it received the bracket
rules: SE-1, SE-3, SE-4, A-6
participants: Ada designer, Mia maker, Cy no role, Max sealVerifier, Ivo auditor and sealVerifier, Cert certifier, SealIss sealIssuer,
              ... Arb arbiter, Backup arbiter
balances: Mia 1000, Cy 5000, Max 2000
times: due = @20 d

when | who                      | action                                                                        | result
+1 s | Ada                      | design.claim claim=claim(Ada, bracket, salt)                                  | ok
+2 s | Ada                      | design.register contentDigest=digest(bracket) salt=digest(salt) mediaType=model/3mf metaDigest=digest(meta)
                                  ... requiredSteps=[] policy=open termsCode=TM-1 termsDigest=digest(terms) authors=[{payee=Ada bps=10000}]
                                  ... parents=[] remix=none remixBps=0 remixFloor=0 currency=EUR price=100 characteristics=[]
                                  ... -> dsgn brackets, vers bracket | ok
+1 s | Mia                      | machine.register type=fabricator model=P400 serial=A1 site="" region="" tags=[] key=key(printer)
                                  ... proof=possession(machine, printer, Mia) -> mach printer | ok
+1 s | Cy                       | order.place maker=Mia agreement={version=bracket currency=EUR inspectionFee=0 inspector=Ivo lateMax=0 s
                                  ... lateBpsPerDay=0 lateCapBps=0 window=2 d requiresSeal=yes requiresInspection=no
                                  ... lotStandards=[] unitStandards=[] activation=inspector bond=10 arbiter=Arb arbiterFee=10
                                  ... termsDigest=digest(terms) jurisdiction=DE market=EU quantity=1} unitPrice=500 acceptBy=@10 d dueAt=due
                                  ... -> ordr one | ok
+1 s | Mia                      | order.accept order=one                                                        | ok
+1 s | Mia                      | job.open purpose={order order=one} machine=printer lots=[] quantity=1 settingsDigest=digest(settings) dueBy=@60 d -> job batch
                                  ... | ok
+1 s | Mia with machine printer | job.start job=batch content=digest(bracket)                                   | ok
+1 s | Mia with machine printer | job.produce job=batch units=[{serial=B-1 fingerprints=[]}] scrap=0 consumed=[] -> unit b1 | ok; order.statusChanged status=READY
+1 s | Mia                      | order.ship order=one                                                          | NOT_READY_TO_SHIP
+1 s | SealIss                  | seal.provision uid=uid(lid) chip=chip(lid) response=attestation(lid, SealIss) -> seal s1 | ok; seal.provisioned issuer=SealIss
+1 s | SealIss                  | seal.provision uid=uid(lid) chip=chip(lid) response=attestation(lid, SealIss) | UID_USED
+1 s | Mia                      | seal.bind seal=s1 unit=b1 slot=lid response=binding(lid, s1, b1, lid)         | ok; seal.bound unit=b1 slot=lid by=Mia
+1 s | Mia                      | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={activate} response=proof(lid, s1, Mia, activate) | NOT_YOURS
+1 s | Ivo                      | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={activate} response=proof(lid, s1, Ivo, activate) | ok; seal.activated by=Ivo
+1 s | Mia                      | order.ship order=one                                                          | ok; order.statusChanged status=SHIPPED
+1 s | Cy                       | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={receive order=one} response=proof(lid, s1, Cy, receive, one)
                                  ... | NOT_RECEIVED
+1 s | Cy                       | unit.accept unit=b1 what=custody                                              | ok; order.statusChanged status=DELIVERED
+1 s | Cy                       | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={receive order=one} response=proof(lid, s1, Max, receive, one)
                                  ... | PROOF_INVALID
+1 s | Cy                       | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={receive order=one} response=proof(lid, s1, Cy, receive, one)
                                  ... | ok; seal.proven order=one
+1 s | Cy                       | order.confirm order=one                                                       | ok; order.settled gross=500
     | expect                   | unit b1 owner=Cy royalty=PAID                                                 |
     | expect                   | seal s1 status=ACTIVE                                                         |
