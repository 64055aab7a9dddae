The earlier of two equal bids wins, the units are sealed, and the buyer proves their receipt and confirms
rules: R-3, SE-4, A-6, A-9
after: bracket-bids.story

when  | who                    | action                                                                      | result
@10 d | clock                  | waits                                                                       | runs rfq.biddingEnds rfq=brackets3
+1 s  | Moe                    | rfq.reveal bid=moes unitPrice=4999 dueAt=due salt=digest(Moe)               | ok
+1 s  | Max                    | rfq.reveal bid=maxs unitPrice=5150 dueAt=due salt=digest(Max)               | ok
+1 s  | Mia                    | rfq.reveal bid=mias unitPrice=4999 dueAt=due salt=digest(Mia) -> ordr three | ok; order.placed maker=Mia unitPrice=4999
      | expect                 | balance Cy EUR free=13203 held=16797                                        |
      | expect                 | balance Mia EUR free=1000 held=1000                                         |
      | expect                 | balance Moe EUR free=2000 held=0                                            |
+1 d  | Mia                    | job.open purpose={order order=three} machine=press lots=[{lot=white quantity=1500000}] quantity=3
                                 ... settingsDigest=digest(settings) dueBy=due -> job run               | ok
+1 s  | Mia with machine press | job.start job=run content=digest(stronger bracket)                          | ok
+1 s  | Mia                    | job.produce job=run units=[{serial=B1 fingerprints=[]}, {serial=B2 fingerprints=[]}, {serial=B3 fingerprints=[]}]
                                 ... scrap=0 consumed=[{lot=white quantity=1500000}] -> unit b1, unit b2, unit b3 | ok
=     | Ivo                    | job.inspect unit=b1 instrument=cmm values=[{code=D1 value=10000}] digest=digest(report) | ok
=     | Ivo                    | job.inspect unit=b2 instrument=cmm values=[{code=D1 value=10000}] digest=digest(report) | ok
=     | Ivo                    | job.inspect unit=b3 instrument=cmm values=[{code=D1 value=10000}] digest=digest(report) | ok
=     | SealIss                | seal.provision uid=uid(lid1) chip=chip(lid1) response=attestation(lid1, SealIss) -> seal s1 | ok
=     | SealIss                | seal.provision uid=uid(lid2) chip=chip(lid2) response=attestation(lid2, SealIss) -> seal s2 | ok
=     | SealIss                | seal.provision uid=uid(lid3) chip=chip(lid3) response=attestation(lid3, SealIss) -> seal s3 | ok
+1 s  | Mia                    | order.ship order=three                                                      | NOT_READY_TO_SHIP
=     | Mia                    | seal.bind seal=s1 unit=b1 slot=lid response=binding(lid1, s1, b1, lid)      | ok
=     | Mia                    | seal.bind seal=s2 unit=b2 slot=lid response=binding(lid2, s2, b2, lid)      | ok
=     | Mia                    | seal.bind seal=s3 unit=b3 slot=lid response=binding(lid3, s3, b3, lid)      | ok
+1 s  | Ivo                    | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={activate} response=proof(lid1, s1, Ivo, activate) | ok
+1 s  | Ivo                    | seal.prove seal=s2 height=latestHeight() salt=salt() purpose={activate} response=proof(lid2, s2, Ivo, activate) | ok
+1 s  | Ivo                    | seal.prove seal=s3 height=latestHeight() salt=salt() purpose={activate} response=proof(lid3, s3, Ivo, activate) | ok
+1 d  | Mia                    | order.ship order=three                                                      | ok
=     | Cy                     | unit.accept unit=b1 what=custody                                            | ok
=     | Cy                     | unit.accept unit=b2 what=custody                                            | ok
=     | Cy                     | unit.accept unit=b3 what=custody                                            | ok
+1 s  | Cy                     | seal.prove seal=s1 height=latestHeight() salt=salt() purpose={receive order=three} response=proof(lid1, s1, Cy, receive, three)
                                 ... | ok
+1 s  | Cy                     | seal.prove seal=s2 height=latestHeight() salt=salt() purpose={receive order=three} response=proof(lid2, s2, Cy, receive, three)
                                 ... | ok
+1 s  | Cy                     | seal.prove seal=s3 height=latestHeight() salt=salt() purpose={receive order=three} response=proof(lid3, s3, Cy, receive, three)
                  ... | ok
+1 s  | Cy                     | order.confirm order=three                                                   | ok;
                  ... order.settled gross=14997 fund=225 royalties=1047 kitFee=240 penalty=0 earned=13485
      | expect                 | balance Cy EUR free=13803 held=0                                            |
      | expect                 | balance Mia EUR free=15485 held=0                                           |
      | expect                 | balance Max EUR free=2000 held=0                                            |
      | expect                 | balance Moe EUR free=2000 held=0                                            |
      | expect                 | balance Ada EUR free=348                                                    |
      | expect                 | balance Ben EUR free=699                                                    |
      | expect                 | balance Otto EUR free=240                                                   |
      | expect                 | balance Fund EUR free=225                                                   |
      | expect                 | balance Ivo EUR free=1200                                                   |
      | expect                 | lot white left=3500000 reserved=0                                           |
      | expect                 | licence ten reserved=0 used=3                                               |
