A clerk pays within a daily limit, and a second person approves a larger payment
rules: I-19, I-21, I-22
participants: Cy no role, Mia maker, Otto maker, Max maker
balances: Cy 1000

when | who         | action                                                                                         | result
+1 s | Cy          | delegation.invite to=Mia roles=[finance] limit={currency=EUR amount=100} period=1 d until=+365 d -> dlgt clerk | ok
+1 s | Cy          | delegation.invite to=Otto roles=[approver] limit={currency=EUR amount=500} period=1 d until=+365 d -> dlgt boss | ok
+1 s | Mia         | delegation.accept from=Cy delegation=clerk                                                     | ok
+1 s | Otto        | delegation.accept from=Cy delegation=boss                                                      | ok
+1 s | Mia for Cy  | pay.transfer to=Max currency=EUR amount=60                                                     | ok
+1 s | Mia for Cy  | pay.transfer to=Max currency=EUR amount=60                                                     | APPROVAL_NEEDED amount=60
+1 s | Mia for Cy  | approval.request operations=transfer(Max, 60) cost={currency=EUR amount=60} -> aprq second     | ok
+1 s | Otto for Cy | approval.approve approval=second                                                               | ok; approval.approved by=Otto
     | and         | pay.transfer to=Max currency=EUR amount=60                                                     | pay.transferred amount=60
+1 s | Mia for Cy  | approval.request operations=transfer(Max, 900) cost={currency=EUR amount=900} -> aprq third    | ok
+1 s | Otto for Cy | approval.reject approval=third                                                                 | ok; approval.rejected by=Otto
     | expect      | balance Cy EUR free=880                                                                        |
