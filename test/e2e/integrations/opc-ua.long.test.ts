/** The gateway with a real OPC UA server and a real node in members mode. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { MILLISECOND } from "@touchmark/client";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { MILL_USER, startMill } from "../../../packages/gateway/test/opc-ua/mill-server.ts";
import { claimPorts } from "../../support/ports.ts";
import { eventually, Factory } from "./support/gateway.ts";
import { guideCommand } from "./support/guide-commands.ts";
import { TcpProxy } from "./support/tcp-proxy.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = readFileSync(join(ROOT, "examples/integrations/opc-ua/gateway.yaml"), "utf8");
const SAMPLES_PER_CYCLE = 20;

let factory: Factory;
let portBase: number;

beforeAll(async () => {
  factory = await Factory.start();
  portBase = await claimPorts();
  const program = factory.write("bracket.nc", "G0 X0 Y0\n");
  await factory.run(guideCommand("opc-ua.md", "design publish").replace("bracket.nc", program));
});

afterAll(() => factory?.stop());

async function openJob(): Promise<string> {
  const { job } = await factory.json(guideCommand("opc-ua.md", "job open"));
  onTestFinished(async () => void (await factory.run(`job abort ${job} --as mia`)));
  return job;
}

async function stepsOf(job: string) {
  return (await factory.events("job.stepRecorded")).filter((it) => it.job === job);
}

async function waitForRecorded(config: string, recorded: number): Promise<void> {
  const status = () => factory.json(`gateway status --config ${config}`);
  await eventually(async () => expect(await status()).toMatchObject({ recorded, pending: 0, refused: [] }));
}

test("N-572: kill -9 and outages of the server's and the node's network leave no gap and no duplicate", async () => {
  const job = await openJob();
  const mill = await startMill({ port: portBase + 1, directory: join(factory.directory, "chaos") });
  const link = await TcpProxy.start(portBase + 1);
  onTestFinished(async () => void (await Promise.all([link.stop(), mill.stop()])));
  factory.write("chaos/password.txt", MILL_USER.password);
  const example = EXAMPLE.replace(":4840", `:${link.port}`).replace("above: 80", "below: 0");
  const settings = example.replace(
    "    nodes:\n",
    "    sampling-interval: 0s\n$&      feed: nsu=urn:example:mill;s=FeedOverride\n",
  );
  const config = factory.write("chaos/gateway.yaml", settings);
  let gateway = factory.startGateway(config);
  await gateway.logged("subscribed to");
  const starts: bigint[] = [];
  let temperature = 100;
  const cycle = async (halfway: () => unknown = () => undefined) => {
    starts.push(BigInt(mill.set("State", "Executing").getTime()) * MILLISECOND);
    for (let at = 0; at < SAMPLES_PER_CYCLE; at++) {
      mill.set("SpindleTemperature", temperature++);
      if (at === SAMPLES_PER_CYCLE / 2) await halfway();
    }
    mill.set("State", "NotExecuting");
  };
  const restart = async () => {
    await gateway.kill();
    gateway = factory.startGateway(config);
    await gateway.logged("subscribed to");
  };
  await cycle();
  await waitForRecorded(config, 1);
  await cycle(() => gateway.kill());
  await cycle();
  await cycle(restart);
  await cycle(() => link.cut());
  await cycle();
  await gateway.logged("keeps trying");
  link.restore();
  await waitForRecorded(config, starts.length);
  const cut = factory.network.cutAt("POST /v1/transactions", { isDelivered: true });
  await cycle();
  await cut;
  await cycle(restart);
  factory.network.restore();
  await waitForRecorded(config, starts.length);

  const steps = await stepsOf(job);
  expect(steps.map((it) => [it.step, it.from])).toEqual(starts.map((it) => ["milling", `${it}`]));
  const values: unknown[] = [];
  for (const { telemetryRoot } of steps)
    for (const it of await factory.telemetry(telemetryRoot))
      if (it["name"] === "temperature") values.push(it["value"]);
  expect(values).toEqual(Array.from({ length: starts.length * SAMPLES_PER_CYCLE }, (_, at) => 100 + at));
  expect(await factory.events("machine.conditionReported")).toEqual([]);

  // This variable has no history.
  await gateway.kill();
  mill.set("FeedOverride", 50);
  await restart();
  await waitForRecorded(config, starts.length + 1);
  await gateway.kill();
  expect(await factory.events("machine.conditionReported")).toMatchObject([
    { code: "DATA_GAP", level: "warning", text: expect.stringContaining("values of feed") },
  ]);
});

test("N-571: the guide's example records steps and a warning", async () => {
  const job = await openJob();
  const config = factory.write("mill/gateway.yaml", EXAMPLE.replace(":4840", `:${portBase + 2}`));
  const script = join(ROOT, "packages/gateway/test/opc-ua/run-mill.ts");
  const mill = spawn(process.execPath, [script, join(factory.directory, "mill"), `${portBase + 2}`]);
  onTestFinished(() => void mill.kill());
  let output = "";
  while (!output.includes("The mill is at")) output += await once(mill.stdout, "data");
  const gateway = factory.startGateway(config);
  await gateway.logged("(completed step milling");
  await gateway.logged("(condition SPINDLE_HOT");
  await gateway.kill();
  const [step] = await stepsOf(job);
  const [header] = await factory.telemetry(step?.telemetryRoot);
  expect(header).toMatchObject({ outcome: "completed", parameters: { program: "BRACKET.NC" } });
});
