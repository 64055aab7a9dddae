An installed part moves with its assembly and is released when the assembly is scrapped
rules: U-3, U-4, U-5
after: made-for-stock.story

when | who    | action                                         | result
# b2 failed inspection. It can be reworked and inspected again, or the designer and buyer can both concede the deviation.
+1 s | Mia    | unit.rework unit=b2 digest=digest(sanded)      | ok; unit.reworked by=Mia
+1 s | Mia    | job.inspect unit=b2 instrument=gauge values=[{code=D1 value=94}] digest=digest(sheet) | ok; job.inspected verdict=FAIL
+1 s | Ada    | unit.concede unit=b2 digest=digest(1 um less)  | ok; unit.conceded as=designer
     | expect | unit b2 quality=FAIL                           |
+1 s | Mia    | unit.concede unit=b2 digest=digest(1 um less)  | ok; unit.conceded as=buyer
     | expect | unit b2 quality=CONCESSION                     |
+1 s | Mia    | unit.install unit=b2 into=b1 slot=left         | ok; unit.installed into=b1; unit.partInstalled part=b2
     | expect | unit b2 status=INSTALLED owner=none parent=b1  |
+1 s | Mia    | unit.offer unit=b2 what=both to=Cy until=@10 d | WRONG_STATUS
+1 s | Mia    | unit.remove unit=b2                            | ok; unit.removed owner=Mia; unit.partRemoved part=b2
+1 s | Mia    | unit.install unit=b2 into=b1 slot=left         | ok
+1 s | Mia    | unit.scrap unit=b1 how=destroyed               | ok; unit.removed unit=b2; unit.scrapped unit=b1
     | expect | unit b2 status=LIVE owner=Mia                  |
+1 s | Mia    | unit.retire unit=b2 how=recycled               | ok; unit.retired how=recycled
     | expect | unit b2 status=RETIRED                         |
