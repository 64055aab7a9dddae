Each registration of message keys gets the next number
rules: MS-1
participants: Mia maker

when | who | action                                                                                             | result
@1 d | Mia | participant.setMessageKey signingKey=key(first) encryptionKey=key(own) orderKey=key(orders) addressKey=key(addresses)        | ok; participant.messageKeySet number=0
+1 h | Mia | participant.setMessageKey signingKey=key(second) encryptionKey=key(own2) orderKey=key(orders2) addressKey=key(addresses2)     | ok; participant.messageKeySet number=1
