A lost key is replaced after a week without objection
rules: I-7
participants: Reg registrar, Reg2 registrar, Mia maker, Cy no role
balances: Mia 100

when  | who                | action                                       | result
@1 d  | Reg                | participant.recover participant=Mia key=key(newer) proof=possession(participant, newer, Mia)
                             ... | ok; participant.recoveryStarted participant=Mia by=Reg due=@8 d
+1 s  | Reg2               | participant.recover participant=Mia key=key(third) proof=possession(participant, third, Mia)
                             ... | WRONG_STATUS
@8 d  | Mia with key newer | pay.transfer to=Cy currency=EUR amount=1     | UNKNOWN_SENDER; runs participant.recoveryDue participant=Mia;
                             ... participant.recovered key=key(newer)
+1 ns | Mia with key newer | pay.transfer to=Cy currency=EUR amount=1     | ok
+1 ns | Mia                | pay.transfer to=Cy currency=EUR amount=1     | UNKNOWN_SENDER
      | expect             | participant Mia key=key(newer) recovery=none |
