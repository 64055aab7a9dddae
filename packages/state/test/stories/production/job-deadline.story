A job can produce units up to and including its deadline, and its reservations are then released
rules: J-6, L-10
after: made-for-stock.story
times: last = @10 d

when  | who                      | action                                     | result
+1 s  | Mia                      | job.open purpose={stock version=bracket} machine=printer lots=[{lot=powder quantity=12}] quantity=2
                                   ... settingsDigest=digest(settings) dueBy=last -> job late | ok
+1 s  | Mia                      | job.open purpose={test version=bracket} machine=printer lots=[{lot=powder quantity=6}] quantity=1
                                   ... settingsDigest=digest(settings) dueBy=last -> job trial | ok
+1 s  | Mia                      | job.abort job=trial                        | ok; lot.released quantity=6; job.aborted made=0
+1 s  | Mia with machine printer | job.start job=late content=digest(bracket) | ok
+1 s  | Mia with machine printer | job.step job=late step=print paramsDigest=digest(p) telemetryRoot=digest(t) from=@5 s to=@6 s | ok
last  | Mia with machine printer | job.produce job=late units=[{serial=B-3 fingerprints=[]}] scrap=0 consumed=[{lot=powder quantity=5}] -> unit b3
                                   ... | ok; runs job.overdue job=late; lot.released quantity=7; job.aborted made=1
+1 ns | Mia with machine printer | job.produce job=late units=[{serial=B-4 fingerprints=[]}] scrap=0 consumed=[{lot=powder quantity=5}] | WRONG_STATUS
      | expect                   | job late status=ABORTED made=1             |
      | expect                   | balance Mia EUR free=700 held=0            |
