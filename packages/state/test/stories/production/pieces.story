A piece of a serialised batch becomes a unit once
rules: PC-1, PC-4
participants: Mia maker, Max maker

when | who    | action | result
+1 s | Mia    | part.register currency=EUR parts=[{number=PIN revision=A name=Pin unit=pcs}] -> vers pin | ok
+1 s | Mia    | job.declare output={batch version=pin quantity=2 number=RUN-1 scrap=0
                ... pieces={seed=digest(seed) root=pieceRoot(S1, S2) serials={pattern prefix=S start=1 digits=1 suffix=""}}} consumed=[] -> job making, lot pins | ok
+1 s | Max    | piece.convert lot=pins position=0 serial=S1 siblings=firstPieceProof(S1, S2) | NOT_YOURS
+1 s | Mia    | piece.convert lot=pins position=0 serial=S1 siblings=firstPieceProof(S1, S2) | ok; unit.made serial=S1; piece.converted
+1 s | Mia    | piece.convert lot=pins position=0 serial=S1 siblings=firstPieceProof(S1, S2) | PIECES_MISMATCH
     | expect | lot pins left=1 consumed=1 |
