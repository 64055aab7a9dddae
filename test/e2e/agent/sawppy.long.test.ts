/** Three `touchmark agent` processes compete for a wheel drive of the Sawppy rover, whose files are not in this repository. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { Actors, equipMaker, existingDevnet, giveMoney } from "@touchmark/cli";
import {
  Amount,
  acceptLot,
  awardedOrder,
  bytesSource,
  DAY,
  Duration,
  idToText,
  jobs,
  lots,
  offerLot,
  orderOutcomes,
  orders,
  parseMaterial,
  parseMeasurement,
  participantName,
  publishDesign,
  publishRfq,
  readBids,
  readModel,
  readOrderParts,
  receiveOrder,
  registerLot,
  rfqs,
  SECOND,
  type WorkflowClient,
} from "@touchmark/client";
import { Height, must } from "@touchmark/core";
import { afterAll, describe, expect, test } from "vitest";
import { hasOutsideData, outsideData } from "../../support/outside-data.ts";
import { type RunningDevnet, startDevnet } from "../devnet-process.ts";
import { provenBalance, waitFor, waitForStatus } from "./support.ts";

const ROOT = join(import.meta.dirname, "../../..");
const DATA = outsideData("bom/sawppy-rover");
const isAbsent = !hasOutsideData(DATA, "the Sawppy wheel drive");

/** The printed parts of one drive. */
const PARTS = { "Wheel Hub": 1, "LX-16A - Coupler": 1, "LX-16A - Bracket": 1, Clip3n20: 2, Clip2n125: 4 };
const DRIVES = 2;
const PLA_MG_PER_CUBIC_MM = 1.24;
/** Mia has the lowest price for the drive. Otto has it for the heavier parts, and Max for the clips. */
const RATES = { mia: ["0.50", "25.00"], max: ["0.70", "40.00"], otto: ["0.80", "20.00"] } as const;
type Maker = keyof typeof RATES;
const MAKERS = ["mia", "max", "otto"] as const;
const BIDDING_SECONDS = 75n;
/** From storing a signed transaction until the kill. They fall before, during and after its submission. */
const KILL_DELAYS_MS = [0, 30, 400, 0, 120];

const directory = mkdtempSync(join(tmpdir(), "touchmark-sawppy-"));
const net = join(directory, "net");
let devnet: RunningDevnet | undefined;
const processes: AgentProcess[] = [];

afterAll(async () => {
  await Promise.all(processes.map((it) => it.kill()));
  await devnet?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** An agent with its own home, which holds only its maker's and its printer's keys. */
class AgentProcess {
  readonly log: { readonly kind: string; readonly message: string }[] = [];
  private readonly maker: Maker;
  private readonly home: string;
  private child: ChildProcess | undefined;

  constructor(maker: Maker) {
    this.maker = maker;
    this.home = join(directory, maker);
    mkdirSync(join(this.home, "keys"), { recursive: true, mode: 0o700 });
    for (const file of [`keys/${maker}.json`, `keys/${maker}-printer.json`, "networks.json"])
      cpSync(join(net, file), join(this.home, file));
    const [perUnit, pla] = RATES[maker];
    const policy = `
currency: EUR
machines: [${maker}-printer]
simulate: true
lead-time: 1d
pricing: { per-unit: ${perUnit}, margin: 20%, materials: { PLA: ${pla}/kg, LX-16A: 15.00/pcs } }
sourcing: { suppliers: [${MAKERS.filter((it) => it !== maker)}], premium: 80%, bidding: ${BIDDING_SECONDS}s, delivery: 3d }
limits: { per-order: 100.00, per-day: 200.00, open-orders: 8 }`;
    writeFileSync(join(this.home, "policy.yaml"), policy);
    processes.push(this);
  }

  /** A process that exits normally also fills the compile cache, which shortens every restart. */
  async checkPolicy(): Promise<void> {
    expect(await once(this.start("--check"), "close")).toEqual([0, null]);
  }

  start(...extra: readonly string[]): ChildProcess {
    const flags = ["--home", this.home, "--as", this.maker, "--json", "--interval", "1s", ...extra];
    const command = [join(ROOT, "scripts/touchmark.ts"), "agent", join(this.home, "policy.yaml"), ...flags];
    const env = { ...process.env, NODE_COMPILE_CACHE: join(net, "compiled") };
    const child = spawn(process.execPath, command, { env, stdio: ["ignore", "pipe", "inherit"] });
    createInterface(child.stdout).on("line", (line) => {
      process.stdout.write(`${this.maker} ${line}\n`);
      this.log.push(JSON.parse(line));
    });
    this.child = child;
    return child;
  }

  async kill(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child?.kill("SIGKILL")) await once(child, "close");
  }

  has(kind: string): boolean {
    return this.log.some((it) => it.kind === kind);
  }

  /** Kills and restarts the agent after each transaction that it signs, until it is paid. Returns the kills. */
  async runWithKills(): Promise<number> {
    const seen = new Set<string>();
    let kills = 0;
    for (this.start(); !this.has("paid") && this.child !== undefined; await setTimeout(25)) {
      const signed = globSync("workflows/*/step-*.json", { cwd: this.home });
      if (signed.every((it) => seen.has(it))) continue;
      for (const it of signed) seen.add(it);
      await setTimeout(KILL_DELAYS_MS[kills++ % KILL_DELAYS_MS.length]);
      await this.kill();
      this.start();
    }
    return kills;
  }
}

function fileOf(name: string) {
  return { name, source: bytesSource(readFileSync(join(DATA, name))) };
}

async function publishDrive(ada: WorkflowClient) {
  const terms = { currency: "EUR", policy: "open", licence: "MIT", price: Amount.of(5) } as const;
  const parts = await Promise.all(
    Object.entries(PARTS).map(async ([title, qty]) => {
      const file = fileOf(`${title}.stl`);
      const { geometry } = await readModel(file.name, file.source);
      const mg = Math.ceil(must(geometry?.volume, `the volume of ${title}`) * PLA_MG_PER_CUBIC_MM);
      const { version } = await publishDesign(ada, {
        ...terms,
        title,
        file,
        materials: [parseMaterial(`PLA=${mg}mg`)],
      });
      return { version, qty };
    }),
  );
  const drive = { title: "Sawppy wheel drive", file: fileOf("Parts List.md"), parts };
  return (await publishDesign(ada, { ...terms, ...drive, materials: [parseMaterial("LX-16A=1pcs")] }))
    .version;
}

async function equip(actors: Actors, maker: Maker) {
  const sue = await actors.once("sue", `servos for ${maker}`);
  const { lot } = await registerLot(sue, { material: "LX-16A", quantity: parseMeasurement("10pcs") });
  await offerLot(sue, { lot, to: actors.account(maker), expiresIn: DAY });
  await Promise.all([acceptLot(await actors.as(maker), { lot }), equipMaker(actors, maker)]);
  return lot;
}

/** The status of every transaction in a block above `height`. */
async function statusesSince({ api }: WorkflowClient, height: number): Promise<readonly string[]> {
  const statuses: string[] = [];
  const head = (await api.blocks()).items[0]?.height ?? 0;
  for (let at = height + 1; at <= head; at++)
    for (const { txid } of (await api.block(Height.of(at))).transactions)
      statuses.push((await api.transaction(txid)).status);
  return statuses;
}

describe.skipIf(isAbsent)("the Sawppy rover", () => {
  test("N-361 N-365 N-368 the cheapest of three agents sources and delivers an assembly, although it is killed after every transaction", async () => {
    devnet = await startDevnet(net);
    const actors = new Actors(existingDevnet(net), new AbortController().signal);
    const [cy, mia] = [await actors.as("cy"), await actors.as("mia")];
    await giveMoney(actors, [actors.account("otto")], Amount.of(10_000));
    const [version, servos] = await Promise.all([
      publishDrive(await actors.as("ada")),
      ...MAKERS.map((it) => equip(actors, it)),
    ]);
    const before = await provenBalance(actors, "mia");
    const { height } = (await cy.light.readHead()).header;
    const [winner, ...rivals] = [
      new AgentProcess("mia"),
      new AgentProcess("max"),
      new AgentProcess("otto"),
    ] as const;
    await winner.checkPolicy();
    for (const it of rivals) it.start();
    const killing = winner.runWithKills();
    const { rfq } = await publishRfq(cy, {
      ...{ version, qty: DRIVES, currency: "EUR", maxUnitPrice: Amount.of(9_000), bidding: { kind: "open" } },
      ...{ dueIn: Duration.of(14n * DAY), closesIn: Duration.of(BIDDING_SECONDS * SECOND) },
    });
    const id = await waitFor(
      async () =>
        (await cy.require(rfqs, rfq)).until === undefined && must(await awardedOrder(cy, rfq), "an award"),
    );
    const bids = await readBids(cy, await cy.require(rfqs, rfq));
    expect(await Promise.all(bids.map((it) => participantName(cy, it.record.bidder)))).toEqual([
      "mia",
      expect.any(String),
      expect.any(String),
    ]);
    await waitForStatus(cy, id, "SHIPPED");
    await receiveOrder(cy, { order: id, chips: [] });
    const kills = await killing;

    const parts = await readOrderParts(mia, { id, record: await mia.require(orders, id) });
    expect(
      parts.map((it) => [it.title, it.installed, it.subOrders.map(({ details }) => details?.status)]),
    ).toEqual(Object.entries(PARTS).map(([title, qty]) => [title, qty * DRIVES, ["SETTLED"]]));
    const bought = parts.flatMap((it) => it.subOrders.flatMap(({ details }) => details ?? []));
    const spent = bought.reduce((sum, it) => sum + it.qty * it.unitPrice, 0);
    const outcome = await mia.get(orderOutcomes, id);
    const earned = outcome?.kind === "settled" ? outcome.earned : 0;
    expect(await provenBalance(actors, "mia")).toEqual({ free: before.free + earned - spent, held: 0 });
    expect(earned).toBeGreaterThan(spent);
    expect((await mia.api.list(jobs, { of: idToText("acct", actors.account("mia")) })).items).toHaveLength(1);
    expect((await mia.require(lots, must(servos, "a lot"))).consumed).toBe(DRIVES);
    // The buyer sends 3. Mia bids, books, starts, finishes, assembles and ships (6). For each part she publishes,
    // accepts and confirms (3), both rivals bid (2), and one books, starts, finishes and ships (4). They also bid for the drive (2).
    const statuses = await statusesSince(cy, height);
    expect(statuses).toEqual(new Array(3 + 6 + parts.length * 9 + 2).fill("ok"));
    expect(kills).toBeGreaterThanOrEqual(15);
    const prices = bids.map((it) => it.record.quote?.unitPrice);
    const suppliers = await Promise.all(
      bought.map((it) => participantName(mia, must(it.maker, "a supplier"))),
    );
    const errors = processes.flatMap((it) => it.log).filter((it) => it.kind === "error");
    process.stdout.write(
      `${JSON.stringify({ prices, suppliers, earned, spent, kills, transactions: statuses.length, errors })}\n`,
    );
  }, 1_800_000);
});
