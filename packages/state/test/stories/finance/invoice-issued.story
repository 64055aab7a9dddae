An order with payment terms escrows only royalties and fees, and its settlement issues an invoice
rules: FI-1, FI-2
after: bracket-designed.story

when | who                    | action                                                    | result
# Escrow: 349 in royalties and 15 for the fund. The maker's 636 are due 60 days after settlement.
+1 s | Cy                     | order.place maker=Mia unitPrice=1000 acceptBy=@9 d dueAt=due
                                ... agreement={version=d2 currency=EUR quantity=1 inspectionFee=0 lateMax=10 d lateBpsPerDay=100
                                ... lateCapBps=1000 window=3 d requiresSeal=no requiresInspection=no lotStandards=[]
                                ... unitStandards=[] activation=buyer bond=0 arbiter=Arb arbiterFee=0
                                ... termsDigest=digest(terms) jurisdiction=DE market=EU
                                ... paymentTerms={period=60 d lateInterest={bpsPerYear=3650 capBps=500}}} -> ordr one | ok; order.placed escrow=364
+1 s | Mia                    | order.accept order=one licence=ten                        | ok
+1 s | Mia                    | job.open purpose={order order=one} machine=press lots=[{lot=white quantity=500000}] quantity=1
                                ... settingsDigest=digest(own settings) dueBy=due -> job run  | ok
+1 s | Mia with machine press | job.start job=run content=digest(stronger bracket)        | ok
+1 s | Mia                    | job.produce job=run units=[{serial=B1 fingerprints=[]}] scrap=0
                                ... consumed=[{lot=white quantity=500000}] -> unit b1     | ok
     | and                    | job.close job=run                                         |
     | and                    | order.ship order=one                                      |
+1 s | Cy                     | unit.accept unit=b1 what=custody                          | ok
@1 d | Cy                     | order.confirm order=one -> inv bill, rcv claim            | ok; invoice.issued amount=636 dueAt=@61 d
     | expect                 | balance Mia EUR free=2000                                 |
