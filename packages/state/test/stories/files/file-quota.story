Files count against the storage quota until they are removed
rules: F-1
participants: Ada designer, Cy no role
parameters: storageQuotaMiB 1

when  | who    | action                                                                           | result
+1 s  | Ada    | file.register size=983040 mediaType=image/png digest=digest(photo) -> file photo | ok
# A small file counts as 64 KiB, which fills the quota exactly.
+1 s  | Ada    | file.register size=1 mediaType=text/plain digest=digest(note)                    | ok
+1 s  | Ada    | file.register size=1 mediaType=text/plain digest=digest(another note)            | STORAGE_QUOTA
+1 s  | Cy     | file.remove file=photo                                                           | NOT_YOURS
+1 s  | Ada    | file.remove file=photo                                                           | ok
      | expect | storedFile {digest=digest(photo) size=983040} absent                             |
+1 s  | Ada    | file.remove file=photo                                                           | WRONG_STATUS
+1 s  | Ada    | file.register size=1 mediaType=text/plain digest=digest(another note)            | ok
