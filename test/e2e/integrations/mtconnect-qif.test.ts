import { createHash } from "node:crypto";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NodePassportSource, readPassport, readVerifiedEvents } from "@touchmark/client/light";
import { bytesToHex, idToText, toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import { resolveUnit, type TaskClient } from "@touchmark/tasks";
import { readInspections } from "@touchmark/tasks/internal/production";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runGuide, runMarkdown } from "../../support/guides/run-page.ts";
import { COVER_RESULTS, hasMachineData, machineData } from "../../support/machine-data.ts";
import { SimulatedAgent } from "../../support/mtconnect-agent.ts";
import { objectAt } from "../../support/unknown-values.ts";
import type { RunningCommand } from "./support/command.ts";
import { eventually } from "./support/command.ts";
import { Factory } from "./support/gateway.ts";

const ROOT = join(import.meta.dirname, "../../..");
const hasData = hasMachineData();
let factory: Factory;
let directory: string;
let mia: TaskClient;

beforeAll(async () => {
  factory = await Factory.start();
  ({ directory } = factory);
  for (const name of ["mtconnect", "qif"])
    cpSync(join(ROOT, "examples/integrations", name), directory, { recursive: true });
  mia = await factory.devnet.actors.as("mia");
  await touchmark(
    "participant auditor grant ivo --records production --expires 14d --as mia",
    "participant auditor accept mia --as ivo",
  );
});

afterAll(() => factory?.stop());

/** Runs commands as a guide does, and returns their output. One that ends in `# fails` must fail. */
function touchmark(...commands: readonly string[]): Promise<string> {
  return runMarkdown(factory, ["```sh", ...commands.map((it) => `touchmark ${it}`), "```", ""].join("\n"));
}

/** Publishes a design, and starts a job for it. Returns the job's id. */
async function startJob(title: string, quantity: number, flags = ""): Promise<string> {
  const output = await touchmark(
    `design create ${title}.stl --title ${title} --price 0 --currency EUR --policy open ${flags} --as ben`,
    `production job start ${title} --stock --quantity ${quantity} --as mia`,
  );
  return /job1\w+/.exec(output)?.[0] ?? "";
}

/** The proven events from the opening of a finished job to its end. */
async function eventsDuring(job: string) {
  const { apis, trusted } = mia.options;
  const events: Readonly<Record<string, unknown>>[] = [];
  for await (const item of readVerifiedEvents({ apis, trusted, from: "0.0", onWithheld: () => undefined })) {
    const event = objectAt(toJson(registry.eventSchema, item.event));
    if (event["job"] === job || events.length > 0) events.push(event);
    if (event["job"] === job && event["kind"] === "job.completed") break;
  }
  return (kind: string) => events.filter((it) => it["kind"] === kind);
}

function sha256(path: string): string {
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}

async function download(file: unknown): Promise<string> {
  await touchmark(`file download ${file} --out ${file} --as mia`);
  return join(directory, `${file}`);
}

async function inspectionsOf(serial: string) {
  return await readInspections(mia, (await resolveUnit(mia, serial, { maker: await mia.me() })).id);
}

function writeConfig(name: string, inputs: readonly object[]): string {
  const config = {
    buffer: { directory: `${name}-buffer` },
    inputs: inputs.map((it) => ({ type: "mtconnect", ...it })),
  };
  writeFileSync(join(directory, `${name}.yaml`), JSON.stringify(config));
  return `--config ${name}.yaml --as mia-printer`;
}

function timeText(nanos: unknown): string {
  return new Date(Number(BigInt(`${nanos}`) / 1_000_000n)).toISOString().slice(5, 19);
}

test.each(["mtconnect", "qif"])("the commands in %s.md succeed and print the output shown", async (name) => {
  expect(await runGuide(factory, `integrations/${name}.md`)).toContain("$ touchmark");
});

if (hasData)
  test("NIST's two cover logs become job steps, and its results give 20 covers with one failure", async () => {
    const job = await startJob("Cover", 20, `--step milling --qif "${COVER_RESULTS}"`);
    const logs = ["01", "06"].map((it) => ({
      name: `cover-${it}`,
      file: machineData(`mtconnect-nist/Cover-Hurco04-${it}of20.txt`),
      steps: { name: "milling" },
    }));
    const replay = `production gateway ${writeConfig("covers", logs)} --until-done`;
    const inspect = `production job inspect ${job} --qif "${COVER_RESULTS}" --as ivo`;
    const output = await touchmark(
      replay,
      replay,
      "production job finish Cover --as mia",
      inspect,
      inspect,
      "unit show COVER-20 --as mia",
    );
    expect(output).toMatch(/Recorded 20 inspections: 19 passed and 1 failed.*already recorded/s);
    expect(output).toMatch(/failed because +Flatness 1 0.078mm \(0mm to 0.05mm\)/);

    const steps = (await eventsDuring(job))("job.stepRecorded");
    expect(steps.map((it) => `${timeText(it["from"])} ${timeText(it["to"])} ${it["step"]}`).sort()).toEqual([
      "02-07T16:02:39 02-07T16:20:21 milling",
      "02-07T18:46:49 02-07T18:53:00 milling:interrupted",
      "02-07T19:01:21 02-07T19:02:54 milling",
      "02-10T10:07:42 02-10T10:26:06 milling",
      "02-10T11:52:58 02-10T12:09:04 milling",
      "02-10T18:33:01 02-10T18:34:21 milling",
      "02-10T18:47:09 02-10T18:48:30 milling",
    ]);

    const digest = sha256(COVER_RESULTS);
    expect(sha256(await download(/Recorded 20.*?(file1\w+)/s.exec(output)?.[1]))).toBe(digest);
    for (let number = 1; number <= 20; number++) {
      const inspections = await inspectionsOf(`COVER-${number}`);
      expect(inspections.map((it) => [it.verdict, bytesToHex(it.digest)])).toEqual([
        [number === 20 ? "FAIL" : "PASS", digest],
      ]);
    }
    await expectFailureInPassport("COVER-20");
  });

async function expectFailureInPassport(serial: string): Promise<void> {
  const { id: unit } = await resolveUnit(mia, serial);
  const { product } = await readPassport(new NodePassportSource(mia.api, mia.light), { unit });
  expect(product?.inspections[0]?.results.filter((it) => !it.isWithin)).toEqual([
    { code: "Flatness 1", value: 78_000, nominal: 0, lower: 0, upper: 50_000, unit: "nm", isWithin: false },
  ]);
}

test("a mismatch records nothing, and a partial import is completed later without a duplicate", async () => {
  const job = await startJob("Ring", 2, "--tolerance Bore=12.7mm+-0.1mm");
  const inspect = `production job inspect ${job} --qif flange.qif --as ivo`;
  const refused = await touchmark(
    "production job finish Ring --quantity 1 --as mia",
    "production job inspect Ring --qif flange.qif --as mia # fails",
  );
  expect(refused).toContain("Serial number 2: the job made no such unit with the prefix RING.");
  expect(await inspectionsOf("RING-1")).toEqual([]);
  const output = await touchmark(`${inspect} --partial`, "production job finish Ring --as mia", inspect);
  expect(output).toContain("RING-2 is a FAIL in the file, but a PASS by the design's tolerances.");
  expect(output).toMatch(/RING-2 +PASS, but the report says FAIL/);
  expect(await inspectionsOf("RING-1")).toMatchObject([{ values: [12_710] }]);
  expect(await inspectionsOf("RING-2")).toMatchObject([{ values: [12_779] }]);
});

test("the units of another job do not match, and a failed unit is not inspected again", async () => {
  const job = await startJob("Disc", 2, "--qif flange.qif");
  writeFileSync(join(directory, "again.qif"), `${readFileSync(join(directory, "flange.qif"))}\n`);
  const output = await touchmark(
    "production job finish Disc --as mia",
    `production job inspect ${job} --qif flange.qif --prefix RING --as ivo # fails`,
    `production job inspect ${job} --qif flange.qif --as ivo`,
    `production job inspect ${job} --qif again.qif --as ivo # fails`,
  );
  expect(output).toMatch(/2 of 2 results.*Serial number 2: the unit has failed another inspection/s);
  expect(await inspectionsOf("DISC-1")).toHaveLength(1);
});

test("a data item feeds a meter, and a malformed line is kept without losing the others", async () => {
  await startJob("Spindle", 1);
  await touchmark(
    "production job finish Spindle --as mia",
    "service plan Spindle --max-rate hours=100000/1s --as ben",
    "key create spindle-meter --insecure-plain-keys",
    "service authorise SPINDLE-1 --to certifier --as mia",
    "service meter bind SPINDLE-1 --device spindle-meter --as certifier",
  );
  const unit = idToText("unit", (await resolveUnit(mia, "SPINDLE-1")).id);
  const time = new Date().toISOString();
  writeFileSync(join(directory, "hours.txt"), `yesterday|Spindle_Time|1\n${time}|Spindle_Time|25300\n`);
  const values = { hours: { observation: "Spindle_Time", "divide-by": 3_600 } };
  const flags = writeConfig("hours", [
    { file: "hours.txt", meters: [{ unit, key: "spindle-meter", values }] },
  ]);
  await touchmark(`production gateway ${flags} --until-done`);
  expect(await touchmark("service meter show SPINDLE-1 --as mia")).toMatch(/hours.*\b7\b/);
  expect(await touchmark("production gateway status --config hours.yaml")).toMatch(
    /hours.txt:1: expected a timestamp.*\n +yesterday\|Spindle_Time\|1/,
  );
});

/** Runs a gateway until the agent's data is in its buffer and `during` has finished, and then stops it. */
async function runGateway(agent: SimulatedAgent, during?: (gateway: RunningCommand) => Promise<void>) {
  agent.requested.length = 0;
  const gateway = factory.startGateway(join(directory, "agent.yaml"));
  const catchUp = () => eventually(() => expect(agent.isCaughtUp, gateway.output).toBe(true));
  await catchUp();
  await during?.(gateway);
  await catchUp();
  await gateway.stop();
}

test("an agent's data survives restarts and outages of the agent and the ledger, and only real losses are gaps", async () => {
  const job = await startJob("Shaft", 1);
  const agent = await new SimulatedAgent(8).start();
  onTestFinished(() => agent.stop());
  const input = { agent: agent.url, device: "Mill", interval: "50ms", steps: { name: "turning" } };
  writeConfig("agent", [input]);
  await runGateway(agent, async (gateway) => {
    agent.add("state", "ACTIVE");
    agent.add("load", "1", "2");
    await eventually(() => expect(agent.isCaughtUp).toBe(true));
    agent.corrupt = () => undefined;
    agent.add("load", "3");
    await gateway.logged("cannot read");
    agent.corrupt = (xml) => xml;
  });
  factory.network.cut();
  agent.add("load", "4");
  agent.add("state", "READY");
  agent.add("system", "Fault 7", "Normal");
  agent.add("state", "ACTIVE");
  await runGateway(agent);
  agent.restart();
  factory.network.restore();
  await runGateway(agent, async (gateway) => {
    await gateway.logged("(interrupted step");
    await gateway.logged("(condition DATA_GAP");
  });

  await touchmark("production job finish Shaft --as mia");
  const events = await eventsDuring(job);
  const steps = events("job.stepRecorded");
  expect(steps.map((it) => it["step"])).toEqual(["turning", "turning:interrupted"]);
  const conditions = events("machine.conditionReported").map((it) => `${it["code"]} ${it["level"]}`);
  expect(conditions).toEqual(["system:7 fault", "system:7 normal", "DATA_GAP warning"]);
  const telemetry = await download(events("file.registered")[0]?.["file"]);
  expect(sha256(telemetry)).toBe(steps[0]?.["telemetryRoot"]);
  expect(readFileSync(telemetry, "utf8").match(/(?<="load","value":")\d/g)).toEqual(["1", "2", "3", "4"]);
});
