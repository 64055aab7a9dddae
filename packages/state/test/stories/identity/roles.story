A registrar grants a role for a limited time, and it expires automatically
rules: I-3, B-1
participants: Reg registrar, Reg2 registrar, Cy no role, Std standards
times: end = @30 d

when  | who    | action                                                                             | result
+1 s  | Reg    | participant.grant participant=Cy role=certifier                                    | ROLE_NOT_GRANTABLE
+1 s  | Reg    | participant.grant participant=Cy role=supplier until=end                           | ok;
                 ... participant.granted role=supplier until=end
# Cy is a genesis participant without a registrar, so only the granting registrar can withdraw the role.
+1 s  | Reg2   | participant.withdraw participant=Cy role=supplier                                  | NOT_YOURS
end   | Cy     | lot.register class=PA12 unit=mg quantity=5 producedAt=@1 d digest=digest(analysis) -> lot last
                 ...      | ok; lot.registered lot=last owner=Cy
+1 ns | Cy     | lot.register class=PA12 unit=mg quantity=5 producedAt=@1 d digest=digest(analysis) | ROLE_MISSING role=supplier
+1 s  | Reg    | participant.grant participant=Cy role=supplier                                     | ok
+1 s  | Reg    | participant.withdraw participant=Cy role=supplier                                  | ok;
                 ... participant.withdrawn role=supplier by=Reg
      | expect | participant Cy roles=[]                                                            |
