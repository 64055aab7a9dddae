A private version needs a licence from its owner, and a licensed version can be taken on standard terms
rules: D-10
after: designs.story
times: due = @60 d

when | who    | action                                                      | result
+1 s | Mia    | licence.take version=d2 quota=10 until=due                  | LICENCE_GRANT_REQUIRED
+1 s | Ben    | licence.grant subject={version id=d2} grantee=Mia quota=10 scrap=1 tests=0 until=due -> licn ten
                ... | ok; licence.granted grantor=Ben grantee=Mia taken=no quota=10
+1 s | Mia    | licence.take version=d1 quota=5 until=due -> licn five      | ok; licence.granted grantor=Ada taken=yes
+1 s | Ben    | licence.revoke licence=ten                                  | ok; licence.ended by=Ben
     | expect | licence ten status=REVOKED quota=10 used=0                  |
due  | clock  | waits                                                       | runs licence.expires licence=five; licence.ended by=none
     | expect | licence five status=EXPIRED                                 |
