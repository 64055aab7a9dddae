A part's bill can be set until the part is first made
rules: BM-6, BM-7
participants: Mia maker

when | who | action | result
+1 s | Mia | part.register parts=[{number=R1 revision=A name=Resistor unit=pcs}] currency=EUR -> vers resistor | ok
+1 s | Mia | part.register parts=[{number=PCB revision=A name=Board unit=pcs}] currency=EUR -> vers board | ok
+1 s | Mia | part.setBill version=board
             ... lines=[{item={version version=resistor substitutes=[]} min=4 max=4 per=1 isOptional=yes isInstalled=no}]
             ... | ok; part.billSet owner=Mia
+1 s | Mia | job.declare output={batch version=board quantity=10 number=B1 scrap=0} consumed=[] | ok
+1 s | Mia | part.setBill version=board lines=[] | BILL_FIXED
