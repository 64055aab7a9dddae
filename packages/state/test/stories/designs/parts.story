A company maps its part to a supplier's, and lets the supplier make it for a while
rules: PT-1, PT-3, PT-4
participants: Mia maker, Max maker

when | who | action | result
+1 s | Mia | part.register parts=[{number=M4 revision=A name=Screw unit=pcs}] currency=EUR -> vers own | ok
+1 s | Max | part.register parts=[{number=S40 revision=A name=Screw unit=pcs}] currency=EUR -> vers supplied | ok
+1 s | Mia | part.map mappings=[{version=own source={version version=supplied}}] | ok; part.mapped owner=Mia
+1 s | Mia | part.unmap version=own source={version version=supplied} | ok; part.unmapped owner=Mia
+1 s | Mia | part.share versions=[own] with=Max mayMake=yes | ok; part.shared with=Max
+1 s | Max | job.declare output={batch version=own quantity=10 number=B1 scrap=0} consumed=[] | ok
+1 s | Mia | part.share versions=[own] with=Max mayMake=no | ok
+1 s | Max | job.declare output={batch version=own quantity=10 number=B2 scrap=0} consumed=[] | LICENCE_MISMATCH
+1 s | Mia | part.correct version=own reason=Typo name=Bolt unit=pcs | ok; part.corrected name=Bolt
