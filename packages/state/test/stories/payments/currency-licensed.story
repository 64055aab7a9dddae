A vote licenses a second currency with an independent issuer and attestor
rules: G-5, L-22
participants: Reg registrar, Reg2 registrar, Cert certifier, Mia issuer, Otto attestor, Cy no role

when | who    | action                                                                 | result
+1 s | Reg    | proposal.open action={currency.license currency=CHF issuer=Mia attestor=Cy decimals=2} closesAt=@1 d | ROLE_MISSING
+1 s | Reg    | proposal.open action={currency.license currency=EUR issuer=Mia attestor=Otto decimals=2} closesAt=@1 d | DUPLICATE
@1 h | Reg    | proposal.open action={currency.license currency=CHF issuer=Mia attestor=Otto decimals=2} closesAt=@1 d -> prop francs | ok
=    | Reg2   | proposal.vote proposal=francs approves=yes                             | ok
=    | Cert   | proposal.vote proposal=francs approves=yes                             | ok
@2 d | Otto   | currency.attest currency=CHF amount=500 until=@9 d digest=digest(bank) | runs proposal.executes proposal=francs;
                ... currency.licensed issuer=Mia; ok
=    | Mia    | currency.mint currency=CHF to=Cy amount=500                            | ok
     | expect | balance Cy CHF free=500                                                |
     | expect | currency CHF supply=500 issuer=Mia attestor=Otto                       |
