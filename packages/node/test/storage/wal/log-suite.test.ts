import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { MemoryLog } from "../../consensus/fakes.ts";
import { crashedCopy, openWal, temporaryDirectory } from "./folders.ts";
import { durable, logSuite } from "./log-suite.ts";
import { type LogEnd, logEnd } from "./torn-disk.ts";

logSuite("memory", {
  open: () => Promise.resolve(new MemoryLog()),
  async reopen(log, how) {
    if (!(log instanceof MemoryLog)) throw new Error("another log");
    if (how === "closed") await durable(log);
    else log.crash();
    return { log: new MemoryLog(log.durable), records: [...log.durable] };
  },
});

/** Up to where each log is known to be on the disk: its newest commit ended there. */
const ends = new Map<Wal, LogEnd>();
const prng = new Prng(1);

async function openAt(path: string): Promise<Wal> {
  const wal = await openWal(path);
  ends.set(wal, logEnd(path));
  const whenDurable = wal.whenDurable.bind(wal);
  wal.whenDurable = (run) =>
    whenDurable(() => {
      ends.set(wal, logEnd(path));
      run();
    });
  return wal;
}

logSuite("LevelDB", {
  open: () => openAt(join(temporaryDirectory(), "wal")),
  async reopen(log, how) {
    if (!(log instanceof Wal)) throw new Error("another log");
    if (how === "closed") await log.close();
    const path = how === "closed" ? log.path : crashedCopy(log.path, must(ends.get(log), "its end"), prng);
    await log.close();
    const again = await openAt(path);
    return { log: again, records: again.takeRecovered().records };
  },
});
