import { must, Prng } from "@touchmark/core";
import type { WalPort } from "../../../src/consensus/ports.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { MemoryWal } from "../../consensus/fakes.ts";
import { SimulatedDisk } from "../simulated-disk.ts";
import { openWal } from "./open-wal.ts";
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

const disks = new Map<WalPort, SimulatedDisk>();
const prng = new Prng(1);

async function openOn(disk: SimulatedDisk): Promise<Wal> {
  const wal = await openWal(disk);
  disks.set(wal, disk);
  return wal;
}

walSuite("segment files", {
  open: () => openOn(new SimulatedDisk()),
  async reopen(log, how) {
    if (how === "closed" && log instanceof Wal) await log.close();
    const again = await openOn(must(disks.get(log), "the WAL's disk").afterPowerLoss(prng));
    return { log: again, records: again.takeRecovered().records };
  },
});
