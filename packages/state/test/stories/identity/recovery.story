A lost key is replaced a week after a second registrar has confirmed the new one
rules: I-7
participants: Reg registrar, Reg2 registrar, Mia maker, Cy no role
balances: Mia 100

when  | who                | action                                       | result
@1 h  | Reg                | participant.recover participant=Mia key=key(newer) proof=possession(participant, newer, Mia)
                             ... | ok; participant.recoveryStarted participant=Mia by=Reg due=@30 d 1 h
+1 s  | Reg2               | participant.recover participant=Mia key=key(third) proof=possession(participant, third, Mia)
                             ... | WRONG_STATUS
@1 d  | Reg2               | participant.recoverSecond participant=Mia key=key(newer)
                             ... | ok; participant.recoverySeconded participant=Mia by=Reg2 due=@8 d
@8 d  | Mia with key newer | pay.transfer to=Cy currency=EUR amount=1     | UNKNOWN_SENDER; runs participant.recoveryDue participant=Mia;
                             ... participant.recovered key=key(newer)
+1 ns | Mia with key newer | pay.transfer to=Cy currency=EUR amount=1     | ok
+1 ns | Mia                | pay.transfer to=Cy currency=EUR amount=1     | UNKNOWN_SENDER
      | expect             | participant Mia key=key(newer) recovery=none |
