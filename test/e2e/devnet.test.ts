import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { must } from "@touchmark/core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestUser } from "../../packages/cli/test/support/test-io.ts";
import { ByzantineProxy } from "../support/byzantine-proxy.ts";
import { claimPorts } from "../support/ports.ts";

const TOUCHMARK = join(import.meta.dirname, "../../scripts/touchmark.ts");

const directory = mkdtempSync(join(tmpdir(), "touchmark-e2e-"));
const home = join(directory, "net");
/** Runs commands inside the test process, which is faster than spawning the CLI. */
const user = new TestUser();
let url = "";
let network: Running;

interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Exit>;
  out(): string;
}

interface Exit {
  readonly code: number | null;
  readonly out: string;
}

function start(...args: readonly string[]): Running {
  const env = { ...process.env, TOUCHMARK_NODE: url };
  const child = spawn(process.execPath, [TOUCHMARK, "--home", home, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env,
  });
  let out = "";
  const take = (text: string) => {
    out += text;
  };
  child.stdout.setEncoding("utf8").on("data", take);
  child.stderr.setEncoding("utf8").on("data", take);
  const ended = new Promise<Exit>((resolve, fail) => {
    child.once("error", fail);
    child.once("close", (code) => resolve({ code, out }));
  });
  return { child, ended, out: () => out };
}

function inProcess(...argv: readonly string[]) {
  return user.runIn({ env: { TOUCHMARK_NODE: url, TOUCHMARK_HOME: home } }, ...argv);
}

/** All tests in this file share one devnet. */
beforeAll(async () => {
  await user.start();
  const portBase = await claimPorts();
  network = start("devnet", "--port-base", String(portBase), "--demo");
  url = `http://127.0.0.1:${portBase + 2}`;
  let hasExited = false;
  void network.ended.then(() => {
    hasExited = true;
  });
  while (!hasExited && !network.out().includes("Press Ctrl-C"))
    await new Promise((resolve) => setTimeout(resolve, 100));
});

afterAll(async () => {
  network.child.kill("SIGINT");
  await network.ended;
  await user.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("N-96 N-99 the demo orders payments identically on four nodes and follows a product from design to delivery", () => {
  expect(network.out()).toContain("All 4 nodes agree on the order");
  expect(network.out()).toMatch(/Verified all \d+ events/);
  expect(network.out()).toContain(`Passport     ${url}/p/unit1`);
});

/** One command per command group, and text that its output must contain. */
const SMOKE_COMMANDS: readonly (readonly [command: string, expected: string])[] = [
  ["status", "finalHeight"],
  ["block", "stateRoot"],
  ["validators", "ACTIVE"],
  ["peers", "bound"],
  ["events --from 0.0 --limit 60", "currency.minted"],
  ["key list", "alice"],
  ["tx sign - --as alice", "not valid JSON"],
  ["network list", "devnet-"],
  ["genesis show GENESIS", "Complete. Chain id: devnet-"],
  ["proof get EUR", '"chainId":"devnet-'],
  ["participant show bob", "VERIFIED"],
  ["machine list --status ACTIVE", "MK4"],
  ["standard list", "CURRENT"],
  ["accreditation list", "certifier"],
  ["programme list", "PLA"],
  ["certificate list", "PASS"],
  ["lot list", "mg"],
  ["design list", "vers1"],
  ["kit list", "LIVE"],
  ["licence list", "ACTIVE"],
  ["currency show EUR", "decimals"],
  ["op pay transfer --as alice --to BOB --currency EUR --amount 5 --once lunch", "ok"],
  ["offer list", "OPEN"],
  ["order list --status SETTLED", "ordr1"],
  ["rfq list", "AWARDED"],
  ["bid list", "RETURNED"],
  ["job list", "order"],
  ["unit list --status LIVE", "PASS"],
  ["seal list", "ACTIVE"],
  ["proposal list", "No proposals found"],
  ["op list", "pay.transfer"],
];

test("N-126 each command group works against a real network", async () => {
  const { accounts } = JSON.parse(readFileSync(join(home, "devnet.json"), "utf8"));
  const waiting = [...SMOKE_COMMANDS];
  const failures: unknown[] = [];
  const work = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [command, expected] = next;
      const line = command.replace("GENESIS", join(home, "genesis.json")).replace("BOB", accounts.bob);
      const { out } = await start(...line.split(" ")).ended;
      if (!out.includes(expected)) failures.push({ command, want: expected, out });
    }
  };
  await Promise.all([work(), work()]);
  expect(failures).toEqual([]);
});

test("N-126 N-123 every listed entity can be shown with a proof, and a digital thread prints as a tree", async () => {
  for (const noun of [
    "machine",
    "standard",
    "lot",
    "design",
    "kit",
    "licence",
    "order",
    "rfq",
    "bid",
    "job",
    "seal",
  ]) {
    const { out } = await inProcess(noun, "list", "--limit", "1", "--json");
    const { id } = JSON.parse(out.split("\n")[0] ?? "");
    const shown = await inProcess(noun, "show", id, "--json");
    // A design is shown as its newest version.
    const subject = noun === "design" ? { record: { design: id } } : { id };
    expect({ noun, ...JSON.parse(shown.out) }).toMatchObject({ noun, ...subject, isProven: true });
  }
  const listed = await inProcess("unit", "list", "--status", "LIVE", "--limit", "1", "--json");
  const { id } = JSON.parse(listed.out.split("\n")[0] ?? "");
  const thread = await inProcess("unit", "thread", id);
  expect(thread).toMatchObject({ code: 0, err: "" });
  expect(thread.out).toMatch(/├─ origin\n│ {2}├─ made by mia/);
  expect(thread.out).toContain("unit.paid  owner cy");
  const events: { kind: string }[] = JSON.parse((await inProcess("unit", "thread", id, "--json")).out).events;
  // The list's order depends on random ids, and only one of the demo's units has a GTIN.
  expect(events.filter((it) => it.kind !== "unit.gtinAssigned")).toHaveLength(10);
});

test("N-163 a node cannot list a genuine unit under another serial number", async () => {
  const proxy = await ByzantineProxy.start(url);
  onTestFinished(() => proxy.stop());
  const list = () => inProcess("--node", proxy.url, "unit", "list", "--status", "LIVE", "--limit", "1");
  const honest = await list();
  expect(honest.out).toMatch(/^genuine +unit1/m);
  const attack = proxy.attacks().find((it) => it.name === "GET /v1/units: alter items.0.record.serial");
  expect(await proxy.under(must(attack, "the attack"), list)).toEqual(honest);
});

test("RP-1 the demo's maker has one completed order, one passed inspection and no record as a buyer", async () => {
  const { out } = await inProcess("participant", "reputation", "mia", "--json");
  const none = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
  expect(
    out
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toEqual([
    { side: "maker", ...none, completed: 1, passed: 1 },
    { side: "buyer", ...none },
  ]);
});

test("N-126 an installed part appears in the digital thread of its assembly, with its own events", async () => {
  const listed = await inProcess("unit", "list", "--status", "LIVE", "--json");
  const [part, assembly] = listed.out.split("\n").flatMap((it) => (it === "" ? [] : [JSON.parse(it).id]));
  const built = await inProcess("unit", "install", "--as", "cy", part, "--into", assembly, "--slot", "arm");
  expect(built).toMatchObject({ code: 0, err: "" });
  const { out } = await inProcess("unit", "thread", assembly);
  expect(out).toMatch(new RegExp(`└─ parts\n   └─ arm: .*${part}  INSTALLED`));
  expect(out).toMatch(/^ {9}└─ .*unit\.installed/m);
  const json = JSON.parse((await inProcess("unit", "thread", assembly, "--json")).out);
  expect(json.parts).toMatchObject([{ slot: "arm", unit: part, status: "INSTALLED" }]);
});

test("N-122 a proof file verifies offline, and is rejected if it is altered or from another chain", async () => {
  const genesis = join(home, "genesis.json");
  const file = join(directory, "eur.proof");
  const { out } = await inProcess("proof", "get", "EUR");
  writeFileSync(file, out);
  const verify = (trust: string) =>
    inProcess("proof", "verify", file, "--trust", trust, "--node", "http://127.0.0.1:1");
  expect(await verify(genesis)).toMatchObject({ code: 0, err: "" });
  const { entry, ...rest } = JSON.parse(out);
  writeFileSync(
    file,
    JSON.stringify({ ...rest, entry: { ...entry, value: `${entry.value.slice(0, -2)}c3` } }),
  );
  expect(await verify(genesis)).toMatchObject({ code: 9 });
  writeFileSync(file, JSON.stringify({ ...rest, entry, chainId: "devnet-0123456789abcdef" }));
  expect(await verify(genesis)).toMatchObject({ code: 9 });
});

test("N-124 a payment with an idempotency key is made once, however often the command runs", async () => {
  const pay = [
    "op",
    "pay",
    "transfer",
    "--as",
    "carol",
    "--currency",
    "EUR",
    "--amount",
    "7",
    "--once",
    "invoice-7",
  ];
  const { accounts } = JSON.parse(readFileSync(join(home, "devnet.json"), "utf8"));
  const first = await inProcess(...pay, "--to", accounts.dave, "--json");
  expect(first).toMatchObject({ code: 0, err: "" });
  const again = await inProcess(...pay, "--to", accounts.dave, "--json");
  expect(JSON.parse(again.out)).toEqual({ ...JSON.parse(first.out), isProven: true, isResent: true });
  expect((await inProcess(...pay, "--to", accounts.alice)).err).toContain("a different request");
});

test("N-128 the load command makes real payments, and its exit code reports missed targets", async () => {
  const load = "load --as alice,bob --currency EUR --seconds 1 --concurrency 4 --mix pay=3,read=1 --json";
  const passing = await inProcess(...load.split(" "));
  expect(passing.code).toBe(0);
  const { succeeded, missed, latencies } = JSON.parse(passing.out);
  expect(missed).toEqual([]);
  expect(succeeded).toBe(latencies.pay.count + latencies.read.count);
  expect(latencies.pay.count).toBeGreaterThan(0);
  // No network can finalize a payment within one millisecond.
  const tooSlow = await inProcess(...load.split(" "), "--p50", "1ms");
  expect(tooSlow.code).toBe(10);
  expect(JSON.parse(tooSlow.out).missed).toContain("pay: p50 latency exceeded 1 ms");
});

/** The expected output of each example in the guide. */
const EXAMPLE_OUTPUTS = [
  /^paid by a workflow$/m,
  /^paid: ok$/m,
  /^proven at \d+: made by mia, \d+ events$/m,
  /^sold at cursor /m,
  /^\d+ final, \d+ per second$/m,
];

test("N-82 N-83 N-84 N-123 the examples in the client guide run and print the expected output", async () => {
  const guide = readFileSync(join(import.meta.dirname, "../../docs/guide/client.md"), "utf8");
  const programs = [...guide.matchAll(/^```ts\n([^`]*(?:`[^`]+`[^`]*)*?)^```$/gm)].map(
    ([, program = ""]) => program,
  );
  expect(programs).toHaveLength(EXAMPLE_OUTPUTS.length);
  // The examples must be inside the workspace to resolve its packages.
  const exampleDirectory = mkdtempSync(join(import.meta.dirname, "guide-"));
  try {
    for (const [at, program] of programs.entries()) {
      const file = join(exampleDirectory, `program-${at}.ts`);
      writeFileSync(file, program);
      const env = { ...process.env, TOUCHMARK_HOME: home, TOUCHMARK_NODE: url };
      const { stdout, stderr } = await promisify(execFile)(process.execPath, [file], { env });
      expect(`${stdout}${stderr}`).toMatch(EXAMPLE_OUTPUTS[at] ?? "");
    }
  } finally {
    rmSync(exampleDirectory, { recursive: true, force: true });
  }
});

test("N-95 the devnet stops cleanly on SIGINT and resumes from its directory", async () => {
  network.child.kill("SIGINT");
  expect(await network.ended).toMatchObject({ code: 0, out: expect.stringContaining("stopped") });
  const again = await start("devnet", "--demo", "payments", "--exit").ended;
  expect(again).toMatchObject({ code: 0, out: expect.stringContaining("All 4 nodes agree on the order") });
});
