A participant lets only a registrar see when something waits, and can end that
rules: I-24
participants: Reg registrar, Cy no role, Mia maker

when | who | action                         | result
+1 s | Cy  | notification.set registrar=Mia | ROLE_MISSING
+1 s | Cy  | notification.set registrar=Reg | ok; notification.set participant=Cy registrar=Reg
+1 s | Cy  | notification.set               | ok; notification.set participant=Cy registrar=none
