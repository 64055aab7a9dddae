An owner moves, suspends, resumes and offers a machine, and the recipient rescinds the offer
rules: I-10
participants: Mia maker, Otto maker, Cy no role

when | who    | action                                                                   | result
+1 s | Mia    | machine.register type=fabricator model=SLS serial=7 site="Hall 1" region=DE-BY tags=[] key=key(sls)
                ... proof=possession(machine, sls, Mia) -> mach sls | ok
+1 s | Mia    | machine.update machine=sls site="Hall 3" region=DE-BY tags=[PA12, steel] | ok; machine.updated
     | expect | machine sls site="Hall 3" tags=[PA12, steel]                             |
+1 s | Mia    | machine.suspend machine=sls                                              | ok; machine.suspended
+1 s | Mia    | machine.suspend machine=sls                                              | WRONG_STATUS
+1 s | Mia    | machine.resume machine=sls                                               | ok; machine.resumed
+1 s | Mia    | machine.offer machine=sls to=Mia                                         | SAME_PARTY
+1 s | Mia    | machine.offer machine=sls to=Otto                                        | ok; machine.offered to=Otto
+1 s | Cy     | machine.rescind machine=sls                                              | NOT_YOURS
+1 s | Otto   | machine.rescind machine=sls                                              | ok; machine.rescinded
+1 s | Otto   | machine.accept machine=sls                                               | NOT_YOURS
     | expect | machine sls owner=Mia offer=none status=ACTIVE                           |
