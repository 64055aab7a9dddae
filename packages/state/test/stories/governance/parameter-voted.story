A parameter change needs a quorum and takes effect after seven days
rules: G-1, G-2, G-5, L-17
participants: Reg registrar, Reg2 registrar, Cert certifier, Cert2 certifier, Mia maker

when  | who    | action                                      | result
+1 s  | Mia    | proposal.open action={params.set parameter=recoveryDelay value={duration value=2 d}} closesAt=+9 d | NOT_A_VALIDATOR
+1 s  | Reg    | proposal.open action={params.set parameter=recoveryDelay value={duration value=1 h}} closesAt=+9 d
                 ... | PARAMETER_OUT_OF_BOUNDS
@1 d  | Reg    | proposal.open action={params.set parameter=recoveryDelay value={duration value=2 d}} closesAt=@2 d -> prop shorter
                 ... | ok; proposal.opened proposer=Reg; proposal.voted by=Reg approves=yes
+1 s  | Reg    | proposal.open action={params.set parameter=recoveryDelay value={duration value=3 d}} closesAt=@2 d | DUPLICATE
+1 s  | Reg2   | proposal.vote proposal=shorter approves=yes | ok; proposal.voted by=Reg2
      | expect | proposal shorter status=OPEN                |
@2 d  | Cert   | proposal.vote proposal=shorter approves=yes | ok; proposal.passed executesAt=@9 d
+1 s  | Cert   | proposal.vote proposal=shorter approves=yes | DUPLICATE
@3 d  | Reg    | participant.recover participant=Mia key=key(slow) proof=possession(participant, slow, Mia) | ok
+1 s  | Reg    | participant.recover participant=Cert2 key=key(fast) proof=possession(participant, fast, Cert2) | ok
@9 d  | Reg2   | participant.recoverSecond participant=Mia key=key(slow)
                 ... | ok; participant.recoverySeconded due=@16 d; runs proposal.executes proposal=shorter; parameter.set; proposal.executed
+1 ns | Reg2   | participant.recoverSecond participant=Cert2 key=key(fast)
                 ... | ok; participant.recoverySeconded due=@11 d 1 ns
      | expect | proposal shorter status=EXECUTED            |
      | expect | parameter recoveryDelay value=2 d           |
