Three brackets are made from reserved material, pass the agreed inspection and go to the carrier
rules: A-4, A-5
after: bracket-ordered.story

when | who                    | action                                                                                  | result
+1 s | Mia                    | job.open purpose={order order=three} machine=press lots=[{lot=white quantity=1500000}] quantity=3
                                ... settingsDigest=digest(settings) dueBy=due -> job run                          | ok; order.statusChanged status=MAKING
+1 s | Mia with machine press | job.start job=run content=digest(stronger bracket)                                      | ok
+1 s | Mia                    | job.produce job=run units=[{serial=B1 fingerprints=[]}, {serial=B2 fingerprints=[]}, {serial=B3 fingerprints=[]}]
                                ... scrap=0 consumed=[{lot=white quantity=1500000}] -> unit b1, unit b2, unit b3  | ok; order.statusChanged status=READY
=    | Mia                    | job.close job=run                                                                       | ok
+1 s | Mia                    | order.ship order=three                                                                  | NOT_READY_TO_SHIP missing=inspection
+1 s | Ivo                    | job.inspect unit=b1 instrument=cmm values=[{code=D1 value=9990}] digest=digest(report)  | ok
=    | Ivo                    | job.inspect unit=b2 instrument=cmm values=[{code=D1 value=10000}] digest=digest(report) | ok
=    | Ivo                    | job.inspect unit=b3 instrument=cmm values=[{code=D1 value=10050}] digest=digest(report) | ok
     | expect                 | order three inspectionEarned=1200                                                       |
+1 d | Mia                    | order.ship order=three                                                                  | ok; order.statusChanged status=SHIPPED
+1 h | Moe                    | unit.accept unit=b1 what=custody                                                        | ok
=    | Moe                    | unit.accept unit=b2 what=custody                                                        | ok
=    | Moe                    | unit.accept unit=b3 what=custody                                                        | ok
     | expect                 | licence ten reserved=0 used=3                                                           |
     | expect                 | lot white left=3500000 reserved=0                                                       |
