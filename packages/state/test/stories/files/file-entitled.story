The owner, a grantee and an active licence holder can request a key, and nobody else can
rules: F-5, F-6
after: file-attached.story

when  | who    | action                                                                           | result
+1 s  | Ben    | licence.grant subject={version id=d2} grantee=Mia quota=10 scrap=0 tests=0 until=@300 d -> licn ten | ok
+1 s  | Max    | file.request file=plan reason={licence licence=five} recipient=key(laptop)       | NOT_ENTITLED
+1 s  | Mia    | file.request file=plan reason={licence licence=ten} recipient=key(laptop)        | NOT_ENTITLED
+1 s  | Cy     | file.request file=plan reason={grant} recipient=key(laptop)                      | NOT_ENTITLED
+1 s  | Ada    | file.grant file=plan grantee=Cy                                                  | ok; file.granted grantee=Cy
@1 h  | Cy     | file.request file=plan reason={grant} recipient=key(laptop) -> freq look         | ok; file.requested fee=none until=@75 min
+1 s  | Ada    | file.revoke file=plan grantee=Cy                                                 | ok; file.revoked grantee=Cy
+1 s  | Cy     | file.request file=plan reason={grant} recipient=key(laptop)                      | NOT_ENTITLED
@2 h  | clock  | waits                                                                            | runs file.requestEnds request=look
      | expect | request look requester=Cy recipient=key(laptop) status=EXPIRED                   |
# A request ends with the licence.
+1 s  | Max    | licence.take version=d1 quota=1 until=@125 min -> licn brief                     | ok
+1 s  | Max    | file.request file=plan reason={licence licence=brief} recipient=key(laptop) fee={currency=EUR amount=300} | ok; file.requested until=@125 min
@3 h  | Max    | file.request file=plan reason={licence licence=brief} recipient=key(laptop) fee={currency=EUR amount=300} | runs licence.expires licence=brief; NOT_ENTITLED
