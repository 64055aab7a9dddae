A programme pays for local production once an attestor approves, and returns the rest of its budget
rules: RW-1, RW-2, RW-3, RW-4, RW-5, RW-6
after: bracket-designed.story
times: end = @20 d

when  | who                    | action                                                                      | result
+1 s  | Mia                    | machine.update machine=press site="" region=DE-BY tags=[]                   | ok
+1 s  | Cy                     | reward.open name="Made in Germany" currency=EUR budget=1000 rates=[{activity=production amount=150}] cap=300
                                 ... attestors=[Ivo] designs=[strong] regions=[DE] until=end reviewTerm=5 d -> rwrd local | ok; reward.opened amount=1000
+1 s  | Mia                    | job.open purpose={stock version=d2 licence=ten} machine=press lots=[{lot=white quantity=1500000}] quantity=3
                                 ... settingsDigest=digest(own settings) dueBy=due -> job run           | ok
+1 s  | Mia with machine press | job.start job=run content=digest(stronger bracket)                          | ok
+1 s  | Mia                    | job.produce job=run units=[{serial=B1 fingerprints=[]}, {serial=B2 fingerprints=[]}, {serial=B3 fingerprints=[]}]
                                 ... scrap=0 consumed=[{lot=white quantity=1500000}] -> unit b1, unit b2, unit b3 | ok
+1 s  | Max                    | reward.claim reward=local work={production id=b1}                           | WORK_NOT_RECORDED
+1 s  | Mia                    | reward.claim reward=local work={production id=b1} -> rwcl first             | ok; reward.claimed amount=150
+1 s  | Mia                    | reward.claim reward=local work={production id=b1}                           | REWARD_CLAIMED
+1 s  | Mia                    | reward.claim reward=local work={production id=b2} -> rwcl second            | ok
+1 s  | Mia                    | reward.claim reward=local work={production id=b3}                           | REWARD_CAP_REACHED left=0
+1 s  | Ivo                    | reward.approve claim=first                                                  | ok; reward.paid claimant=Mia amount=150
+1 s  | Ivo                    | reward.reject claim=second reason="Made elsewhere"                          | ok; reward.denied status=REJECTED
      | expect                 | reward local available=850 reserved=0 paid=150                              |
# The rejection freed half of Mia's cap. Nobody decides her third claim.
@1 d  | Mia                    | reward.claim reward=local work={production id=b3} -> rwcl third             | ok
@6 d  | clock                  | waits                                                                       | runs reward.claimLapses claim=third; reward.denied status=LAPSED
end   | clock                  | waits                                                                       | runs reward.ends reward=local; reward.ended amount=850
      | expect                 | balance Cy EUR free=29850 held=0                                            |
