A maker that copies the settings digest from a rival's job cannot publish it as a kit, even for another version
rules: D-9
after: bracket-designed.story

when | who                   | action                                                                   | result
+1 s | Mia                   | job.open purpose={stock version=d2 licence=ten} machine=press lots=[] quantity=1 settingsDigest=digest(secret) dueBy=due | ok
+1 s | Ada                   | licence.grant subject={version id=d1} grantee=Otto quota=0 scrap=0 tests=1 until=@300 d -> licn again | ok
+1 s | Otto                  | job.open purpose={test version=d1 licence=again} machine=jet lots=[] quantity=1 settingsDigest=digest(secret) dueBy=due -> job sham | ok
+1 s | Otto with machine jet | job.start job=sham content=digest(bracket)                               | ok
+1 s | Otto                  | job.produce job=sham units=[{serial=T2 fingerprints=[]}] scrap=0 consumed=[] -> unit t2 | ok
+1 s | Otto                  | job.inspect unit=t2 instrument=rule values=[] digest=digest(report)      | ok
+1 s | Otto                  | job.close job=sham                                                       | ok
+1 s | Otto                  | kit.publish job=sham reportDigest=digest(report) fee=80                  | SETTINGS_COPIED
