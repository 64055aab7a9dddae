An owner reworks a lot that failed its own inspection, and a laboratory agrees to its use after a second failure
rules: QU-1, QU-3, QU-4, QU-5
participants: Sue supplier, Std standards, Cert certifier

when | who  | action | result
+1 s | Std  | standard.publish code="ISO 9001" version=2015 digest=digest(text) auditMaxAge=180 d -> stnd iso | ok
+1 s | Std  | accreditation.grant standard=iso holder=Cert office=certifier until=@30 d | ok
+1 s | Sue  | assessor.appoint assessor=Cert | ok
+1 s | Sue  | lot.register class=PA12 unit=mg quantity=900 producedAt=@1 s digest=digest(powder) -> lot powder | ok
+1 s | Sue  | lot.inspect lot=powder verdict=FAIL reworked=[] digest=digest(report) -> rcll damp | ok; lot.quarantined
+1 s | Sue  | lot.inspect lot=powder verdict=PASS reworked=[damp] digest=digest(report) | WRONG_STATUS
+1 s | Sue  | lot.decide lot=powder failures=[damp] decision=rework reason=Dry | ok; lot.decided
+1 s | Sue  | lot.inspect lot=powder verdict=PASS reworked=[damp] digest=digest(report) | ok; lot.inspected verdict=PASS
+1 s | Cert | certificate.issue subject={lot id=powder} standard=iso verdict=FAIL values=[] digest=digest(test) -> cert finding, rcll coarse | ok
+1 s | Sue  | lot.decide lot=powder failures=[coarse] decision=useAsIs reason=Prototypes | ok
+1 s | Sue  | lot.resolve lot=powder failure=coarse decision=useAsIs digest=digest(consent) | NOT_YOURS
+1 s | Cert | lot.resolve lot=powder failure=coarse decision=useAsIs digest=digest(consent) | ok; lot.resolved
