/** The manufacturing demo's order. Cy buys, Mia, Max and Moe bid as makers, and Ivo inspects. */
import { join } from "node:path";
import {
  Amount,
  bindSeal,
  type Id,
  type Nanos,
  op,
  portableHasher,
  proveSeal,
  provisionSeal,
  Quantity,
} from "@touchmark/client";
import { ChipFile, createDirectory } from "@touchmark/client/native";
import { CURRENCY } from "../devnet-home.ts";
import {
  type Demo,
  days,
  digestOf,
  type Events,
  idFromEvent,
  idsFromEvents,
  inDays,
  inSeconds,
  randomBytes,
} from "./demo.ts";
import { PASSING_VALUES, type Product, stepOf } from "./designs.ts";
import type { Workshop } from "./workshop.ts";

const UNITS = 3;
const PER_UNIT = 500_000;
const BIDS = { mia: 4_999, max: 5_150, moe: 4_999 } as const;
type Bidder = keyof typeof BIDS;

/** Bidding lasts this many times the slowest transaction's latency, and at least `BIDDING_MS_MIN`. */
const BIDDING_TIME_FACTOR = 8;
const BIDDING_MS_MIN = 2_000;

interface SealedBid {
  readonly id: Id<"bid">;
  readonly quote: { readonly unitPrice: Amount; readonly dueAt: Nanos };
  readonly salt: Uint8Array;
}

/** Cy requests three units and three makers submit sealed bids. Two prices tie, and the earlier bid wins. */
export async function runTender(demo: Demo, product: Product): Promise<Id<"ordr">> {
  const { rfq, closesAt } = await publishRfq(demo, product);
  const bids = new Map<Bidder, SealedBid>();
  // Mia bids first, then the other two concurrently.
  for (const group of [["mia"], ["max", "moe"]] as const) {
    const placeBid = async (name: Bidder) => bids.set(name, await commitBid(demo, { rfq, name, product }));
    await Promise.all(group.map(placeBid));
  }
  while (inSeconds(0) <= closesAt) await new Promise((resolve) => setTimeout(resolve, 50));
  let last: Events | undefined;
  for (const name of ["moe", "max", "mia"] as const) {
    const bid = bids.get(name);
    if (bid !== undefined)
      last = await demo.execute(name, op("rfq.reveal", { bid: bid.id, ...bid.quote, salt: bid.salt }));
  }
  if (last === undefined) throw new Error("no bid was revealed");
  return idFromEvent(last, "ordr", "order.placed", "order");
}

async function publishRfq(demo: Demo, { version }: Product) {
  const closesAt = inSeconds(Math.max(BIDDING_MS_MIN, BIDDING_TIME_FACTOR * demo.slowestMs) / 1_000);
  const published = await demo.execute(
    "cy",
    op("rfq.publish", {
      agreement: {
        version,
        currency: CURRENCY,
        inspectionFee: Amount.of(1_200),
        inspector: demo.account("ivo"),
        lines: [],
        carrier: undefined,
        lateMax: days(10),
        lateBpsPerDay: 100,
        lateCapBps: 1_000,
        window: days(3),
        releaseSeal: true,
        releaseInspection: true,
        releaseCertificates: false,
        lotStandards: [],
        unitStandards: [],
        activation: "inspector",
        bond: Amount.of(1_000),
        arbiter: demo.account("arbiter"),
        backupArbiter: demo.account("backup"),
        arbiterFee: Amount.of(600),
        termsDigest: digestOf("terms of purchase"),
        jurisdiction: "DE",
        market: "EU",
        qty: UNITS,
        configDigest: undefined,
      },
      maxUnitPrice: Amount.of(6_000),
      dueAt: inDays(14),
      eligibility: {
        role: "maker",
        standards: [],
        tags: [],
        model: undefined,
        regions: [],
        minCompleted: 0,
        maxDisputedBps: 10_000,
        invited: [],
      },
      bidding: { kind: "sealed", revealsBy: inDays(1) },
      closesAt,
      chooseBy: undefined,
    }),
  );
  return { rfq: idFromEvent(published, "rfq", "rfq.published", "rfq"), closesAt };
}

interface Bidding {
  readonly rfq: Id<"rfq">;
  readonly name: Bidder;
  readonly product: Product;
}

async function commitBid(demo: Demo, { rfq, name, product }: Bidding): Promise<SealedBid> {
  const quote = { unitPrice: Amount.of(BIDS[name]), dueAt: inDays(10) };
  const salt = randomBytes(32);
  const commitment = demo.statements.bid({ rfq, bidder: demo.account(name), ...quote, salt });
  const licence = product.licences.get(name);
  const resources = { kit: product.kit, licence, machine: undefined, qualifications: [] };
  const committed = await demo.execute(name, op("rfq.commit", { rfq, commitment, ...resources }));
  return { id: idFromEvent(committed, "bid", "rfq.committed", "bid"), quote, salt };
}

interface Production {
  readonly order: Id<"ordr">;
  readonly product: Product;
  readonly workshop: Workshop;
  readonly run: string;
}

/** Mia's printer makes the units from certified material and Ivo inspects each one. */
export async function produceUnits(
  demo: Demo,
  { order, product, workshop, run }: Production,
): Promise<readonly Id<"unit">[]> {
  const { miasPrinter: machine, miasLot: lot, ivosGauge: instrument } = workshop;
  const quantity = Quantity.of(UNITS * PER_UNIT);
  const opened = await demo.execute(
    "mia",
    op("job.open", {
      purpose: { kind: "order", order },
      machine,
      lots: [{ lot, quantity }],
      qty: UNITS,
      settingsDigest: product.settings,
      dueBy: inDays(7),
    }),
  );
  const job = idFromEvent(opened, "job", "job.opened", "job");
  const units = Array.from({ length: UNITS }, (_, i) => ({
    serial: `${run}-${i + 1}`,
    fingerprints: [portableHasher.sha256(randomBytes(32))],
    bestBefore: undefined,
  }));
  const produced = await demo.execute(
    "mia's printer",
    op("job.start", { job, content: product.content }),
    op("job.step", stepOf(job)),
    op("job.produce", { job, units, scrap: 0, consumed: [{ lot, quantity }] }),
  );
  const unitIds = idsFromEvents(produced, "unit", "unit.made", "unit");
  const report = {
    instrument,
    values: PASSING_VALUES,
    digest: digestOf(`measurements ${run}`),
    standard: undefined,
  };
  await demo.execute("ivo", ...unitIds.map((unit) => op("job.inspect", { unit, ...report })));
  return unitIds;
}

const SLOT = "body";

interface SealedUnit {
  readonly unit: Id<"unit">;
  readonly seal: Id<"seal">;
  readonly chip: ChipFile;
}

/** Registers a seal per unit. Mia binds each seal to its unit, and Ivo scans it to activate it. */
export async function sealUnits(demo: Demo, units: readonly Id<"unit">[]): Promise<readonly SealedUnit[]> {
  const { chainId } = demo.devnet;
  const directory = join(demo.devnet.directory, "chips");
  createDirectory(directory);
  const kind = { profile: "counter", algorithm: "p256" } as const;
  const chips = await Promise.all(
    units.map((_, i) => ChipFile.create(join(directory, `${Date.now()}-${i + 1}.json`), kind)),
  );
  const issuer = demo.account("sealer");
  const provisions = await Promise.all(chips.map((it) => provisionSeal(chainId, it, issuer)));
  const provisioned = await demo.execute("sealer", ...provisions);
  const seals = idsFromEvents(provisioned, "seal", "seal.provisioned", "seal");
  const sealed = units.flatMap((unit, i): SealedUnit[] => {
    const [id, chip] = [seals[i], chips[i]];
    return id === undefined || chip === undefined ? [] : [{ unit, seal: id, chip }];
  });
  const bindings = sealed.map(({ unit, seal: id, chip }) =>
    bindSeal(chainId, chip, { seal: id, unit, slot: SLOT }),
  );
  await demo.execute("mia", ...(await Promise.all(bindings)));
  await proveSeals(demo, "ivo", sealed, { kind: "activate" });
  return sealed;
}

type Purpose = Parameters<typeof proveSeal>[2]["purpose"];

/** The holder of the units has each chip sign a challenge derived from a recent block. */
async function proveSeals(
  demo: Demo,
  prover: string,
  sealed: readonly SealedUnit[],
  purpose: Purpose,
): Promise<void> {
  const latest = (await demo.api().blocks({ limit: 8, signal: demo.signal })).items.find((it) => it.isFinal);
  if (latest === undefined) throw new Error("no final block found");
  const { height, blockHash: block } = latest;
  const by = demo.account(prover);
  const proofs = sealed.map(({ seal: id, chip }) =>
    proveSeal(demo.devnet.chainId, chip, { seal: id, height, block, by, purpose }),
  );
  await demo.execute(prover, ...(await Promise.all(proofs)));
}

/** Mia ships the units, and Cy scans each seal to prove receipt. The last scan releases the payment. */
export async function handOver(demo: Demo, order: Id<"ordr">, sealed: readonly SealedUnit[]): Promise<void> {
  await demo.execute("mia", op("order.ship", { order }));
  const acceptances = sealed.map(({ unit }) =>
    op("unit.accept", { unit, what: "custody", price: undefined }),
  );
  await demo.execute("cy", ...acceptances);
  await proveSeals(demo, "cy", sealed, { kind: "receive", order });
}
