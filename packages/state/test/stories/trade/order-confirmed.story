The buyer's confirmation settles an order immediately
rules: A-3, A-6
after: bracket-made.story

when | who | action                    | result
+1 d | Moe | order.deliver order=three | ok
+1 s | Cy  | order.confirm order=three | ok; order.settled earned=13485
+1 s | Cy  | order.confirm order=three | WRONG_STATUS
