The buyer confirms an order that was delivered as agreed, which pays every party
rules: A-5, A-6, A-9
after: bracket-made.story

when | who    | action                                           | result
+1 d | Moe    | unit.offer unit=b1 what=custody to=Cy until=+9 d | ok
=    | Moe    | unit.offer unit=b2 what=custody to=Cy until=+9 d | ok
=    | Moe    | unit.offer unit=b3 what=custody to=Cy until=+9 d | ok
+1 h | Cy     | unit.accept unit=b1 what=custody                 | ok
=    | Cy     | unit.accept unit=b2 what=custody                 | ok
=    | Cy     | unit.accept unit=b3 what=custody                 | ok; order.statusChanged status=DELIVERED
+1 s | Cy     | order.confirm order=three                        | ok; order.paid payee=Ivo amount=1200 what=inspection;
                ... order.settled gross=14997 fund=225 royalties=1047 kitFee=240 penalty=0 earned=13485
     | expect | balance Cy EUR free=13803 held=0                 |
     | expect | balance Mia EUR free=15485 held=0                |
     | expect | balance Ada EUR free=348                         |
     | expect | balance Ben EUR free=699                         |
     | expect | balance Otto EUR free=240                        |
     | expect | balance Fund EUR free=225                        |
     | expect | balance Ivo EUR free=1200                        |
