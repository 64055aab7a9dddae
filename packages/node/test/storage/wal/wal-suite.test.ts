import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { MemoryWal } from "../../consensus/fakes.ts";
import { crashedCopy, openWal, temporaryDirectory } from "./directories.ts";
import { type LogEnd, logEnd } from "./torn-disk.ts";
import { durable, walSuite } from "./wal-suite.ts";

walSuite("memory", {
  open: () => Promise.resolve(new MemoryWal()),
  async reopen(log, how) {
    if (!(log instanceof MemoryWal)) throw new Error("unexpected WAL implementation");
    if (how === "closed") await durable(log);
    else log.crash();
    return { log: new MemoryWal(log.durable), records: [...log.durable] };
  },
});

/** The synced end of each WAL's LevelDB log, as of its latest commit. */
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

walSuite("LevelDB", {
  open: () => openAt(join(temporaryDirectory(), "wal")),
  async reopen(log, how) {
    if (!(log instanceof Wal)) throw new Error("unexpected WAL implementation");
    if (how === "closed") await log.close();
    const path =
      how === "closed"
        ? log.path
        : crashedCopy(log.path, must(ends.get(log), "the synced end of the log"), prng);
    await log.close();
    const again = await openAt(path);
    return { log: again, records: again.takeRecovered().records };
  },
});
