A supplier recalls a lot, one bracket is repaired, the other is refunded, and a refund that nobody accepts returns
rules: RC-1, RC-3, RC-5, RC-6, RC-7, RC-8, RC-9, RC-14
after: made-for-stock.story
times: end = @20 d

when | who    | action                                                                       | result
+1 s | Mia    | unit.install unit=b2 into=b1 slot=left acknowledged=1                        | ok
=    | Mia    | pay.transfer to=Sue currency=EUR amount=300                                  | ok
+1 s | Sue    | recall.open source={lot id=powder} reason="Damp powder" certificates=[] -> rcll damp | ok
# The ledger carries the recall from the lot to the job, its units and their assemblies.
+1 s | clock  | waits                                                                        | runs recall.spread; recall.marked owner=Mia
+1 s | Mia    | job.open purpose={stock version=bracket} machine=printer lots=[{lot=powder quantity=6}] quantity=1
                ... settingsDigest=digest(settings) dueBy=due | LOT_RECALLED
+1 s | Mia    | job.open purpose={stock version=bracket} machine=printer lots=[{lot=powder quantity=6}] quantity=1
                ... settingsDigest=digest(settings) dueBy=due acknowledged=1 -> job second | ok; recall.marked
+1 s | Mia    | job.acknowledgeRecalls job=second marks=1                                    | ok
=    | Mia    | unit.offer unit=b1 what=both to=Cy until=end                                 | ok
+1 s | Cy     | unit.accept unit=b1 what=both                                                | WARNING_UNACKNOWLEDGED marks=2
+1 s | Cy     | unit.accept unit=b1 what=both acknowledged=2                                 | ok
=    | Cy     | recall.requestRefund recall=damp unit=b1                                     | ok; unit.refundRequested
+1 s | Sue    | recall.offerRemedy recall=damp unit=b1 remedy={refund currency=EUR amount=120} until=end | ok
+1 s | Sue    | recall.offerRemedy recall=damp unit=b2 remedy={repair report=digest(r)} until=end | ok
+1 s | Cy     | recall.acceptRemedy recall=damp unit=b2 remedy={repair report=digest(r)}     | ok; recall.cleared owner=Cy
+1 s | Cy     | recall.acceptRemedy recall=damp unit=b1 remedy={refund currency=EUR amount=120} | ok
     | expect | balance Cy EUR free=1120                                                     |
+1 s | Mia    | recall.open source={units ids=[b2]} reason=Loose certificates=[] -> rcll loose | ok
=    | Mia    | recall.offerRemedy recall=loose unit=b2 remedy={refund currency=EUR amount=20} until=end | ok
end  | clock  | waits                                                                        | runs recall.refundEnds recall=loose; unit.refundLapsed
+1 s | Sue    | recall.withdraw recall=damp                                                  | ok
+1 s | clock  | waits                                                                        | runs recall.spread; recall.cleared owner=Cy
+1 s | Mia    | recall.open source={jobs ids=[batch, second]} reason=Porous certificates=[]  | ok
+1 s | clock  | waits                                                                        | runs recall.spread; recall.marked owner=Cy
