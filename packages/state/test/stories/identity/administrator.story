A server appoints a clerk within the company's bounds, and the clerk's key expires unless it is renewed
rules: I-30, I-31
participants: Cy no role, Max maker
balances: Cy 1000

when   | who           | action | result
+1 s   | Cy            | delegation.appoint roles=[administrator] period=1 d until=+365 d keyUntil=+365 d
                         ... administers={roles=[finance] peopleMax=5 cap={currency=EUR amount=100}}
                         ... key=key(server) proof=possession(device, server, Cy) | ok
+1 s   | Cy for Cy with key server | delegation.appoint roles=[finance] period=1 d until=+365 d keyUntil=+1 h
                         ... key=key(laptop) proof=possession(device, laptop, Cy) -> acct clerk | ok; delegation.appointed to=clerk
+1 s   | Cy for Cy with key server | delegation.update to=clerk roles=[finance] limit={currency=EUR amount=900} period=1 d until=+365 d | ok
+1 s   | Cy for Cy with key laptop | pay.transfer to=Max currency=EUR amount=60 | ok
+1 s   | Cy for Cy with key laptop | pay.transfer to=Max currency=EUR amount=60 | APPROVAL_NEEDED amount=60
+2 h   | Cy for Cy with key laptop | pay.transfer to=Max currency=EUR amount=10 | runs delegation.devicesExpire; SESSION_OVER
+1 s   | Cy for Cy with key server | delegation.renewDevices keys=[key(laptop)] until=+1 h | ok
+1 s   | Cy for Cy with key laptop | pay.transfer to=Max currency=EUR amount=10 | ok
+1 s   | Cy for Cy with key server | delegation.addDevice to=clerk key=key(phone) proof=possession(device, phone, Cy) until=+1 h | ok
+1 s   | Cy for Cy with key server | delegation.removeDevice key=key(laptop) | ok
+1 s   | Cy for Cy with key laptop | pay.transfer to=Max currency=EUR amount=10 | SESSION_OVER
+1 s   | Cy for Cy with key phone  | pay.transfer to=Max currency=EUR amount=10 | ok
+1 s   | Cy            | delegation.revokeAll | ok
+1 s   | Cy for Cy with key phone  | pay.transfer to=Max currency=EUR amount=10 | NOT_DELEGATED
+1 s   | Cy            | delegation.dismiss to=clerk | ok; delegation.revoked to=clerk
       | expect        | balance Cy EUR free=920 |
