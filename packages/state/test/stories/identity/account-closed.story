A participant can close its account once it has no open entities, money or dependents
rules: I-12, I-11
participants: Reg registrar, Mia maker and supplier, Cy no role, Otto maker
balances: Cy 10

when | who    | action                                                                                  | result
+1 s | Reg    | credential.issue subject=Cy type=membership digest=digest(card) until=@9 d -> cred card | ok
+1 s | Cy     | participant.close                                                                       | STILL_OPEN
+1 s | Cy     | pay.transfer to=Mia currency=EUR amount=10                                              | ok
# A hold with Cy as payee is a dependent.
+1 s | Mia    | pay.hold currency=EUR amount=10 releaser=Mia payee=Cy until=@2 d -> hold deposit        | ok
+1 s | Cy     | participant.close                                                                       | STILL_OPEN
+1 s | Cy     | pay.void hold=deposit                                                                   | ok
+1 s | Mia    | delegation.offer to=Cy ops=[lot.lose] limits=[] until=@9 d -> dlgt paper                | ok
+1 s | Cy     | delegation.offer to=Otto ops=[lot.lose] limits=[] until=@9 d -> dlgt own                | ok
+1 s | Cy     | participant.close                                                                       | ok; delegation.revoked;
                ... participant.closed participant=Cy
+1 s | Cy     | pay.transfer to=Mia currency=EUR amount=10                                              | CLOSED
     | expect | participant Cy status=CLOSED                                                            |
     | expect | credential card status=VALID subject=Cy                                                 |
