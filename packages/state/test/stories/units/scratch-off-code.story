A scratch-off code can be used once, and any participant can relay its use
rules: RC-10, RC-11
after: made-for-stock.story

when | who | action                                                         | result
+1 s | Mia | code.register unit=b1 key=key(label)                           | ok
+1 s | Mia | unit.assignMarket unit=b1 market=EU                            | ok
+1 s | Cy  | code.use unit=b1 nonce=salt(x) signature=codeUse(guess, b1)    | CODE_INVALID
+1 s | Cy  | code.use unit=b1 nonce=salt(x) signature=codeUse(label, b1)    | ok; unit.codeUsed by=Cy
+1 s | Max | code.use unit=b1 nonce=salt(x) signature=codeUse(label, b1)    | CODE_USED
