Machines report faults and store telemetry, but cannot use up their owner's storage quota
rules: F-9, I-15
participants: Mia maker
parameters: storageQuotaMiB 2, machineStorageMiB 1

when | who                    | action                                                                   | result
+1 s | Mia                    | machine.register type=fabricator model=M1 serial=A1 site="" region="" tags=[] key=key(mill)
                                ... proof=possession(machine, mill, Mia) -> mach mill | ok
+1 s | Mia                    | machine.register type=fabricator model=L1 serial=A2 site="" region="" tags=[] key=key(lathe)
                                ... proof=possession(machine, lathe, Mia) -> mach lathe | ok
+1 s | Mia with machine mill  | machine.reportCondition level=fault code=E7 text="Spindle overload" observedAt=@1 s | ok; machine.conditionReported machine=mill owner=Mia
+1 s | Mia with machine mill  | machine.reportCondition level=normal code=E7 text="" observedAt=@1 d     | DEADLINE_OUT_OF_BOUNDS
+1 s | Mia                    | machine.reportCondition level=normal code=E7 text="" observedAt=@1 s     | NOT_PERMITTED
# One machine can store 1 MiB.
+1 s | Mia with machine mill  | file.registerTelemetry size=1048576 mediaType=text/csv digest=digest(monday) -> file monday | ok; file.registered registrant=Mia
+1 s | Mia with machine mill  | file.registerTelemetry size=1 mediaType=text/csv digest=digest(tuesday)  | MACHINE_STORAGE_QUOTA
# All machines together leave the owner a tenth of its 2 MiB, which is 209716 bytes.
+1 s | Mia with machine lathe | file.registerTelemetry size=838861 mediaType=text/csv digest=digest(day) | MACHINE_STORAGE_QUOTA
+1 s | Mia with machine lathe | file.registerTelemetry size=838860 mediaType=text/csv digest=digest(day) | ok
+1 s | Mia                    | file.register size=209716 mediaType=image/png digest=digest(photo)       | ok
+1 s | Mia with machine mill  | file.remove file=monday                                                  | NOT_PERMITTED
+1 s | Mia                    | file.remove file=monday                                                  | ok
+1 s | Mia with machine mill  | file.registerTelemetry size=1 mediaType=text/csv digest=digest(tuesday)  | ok
