/** The gateway with a real OPC UA server and a real node in members mode. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { MILLISECOND } from "@touchmark/core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { MILL_USER, type Mill, startMill } from "../../../packages/gateway/test/opc-ua/mill-server.ts";
import { claimPorts } from "../../support/ports.ts";
import { eventually } from "./support/command.ts";
import { Factory } from "./support/gateway.ts";
import { guideCommand } from "./support/guide-commands.ts";
import { TcpProxy } from "./support/tcp-proxy.ts";

const ROOT = join(import.meta.dirname, "../../..");
const EXAMPLE = readFileSync(join(ROOT, "examples/integrations/opc-ua/gateway.yaml"), "utf8");
const SAMPLES_PER_CYCLE = 20;

let factory: Factory;
let port: number;
let mill: Mill;

beforeAll(async () => {
  factory = await Factory.start();
  port = (await claimPorts()) + 1;
  mill = await startMill({ port, directory: join(factory.directory, "mill") });
  factory.write("mill/password.txt", MILL_USER.password);
  const program = factory.write("bracket.nc", "G0 X0 Y0\n");
  await factory.run(guideCommand("opc-ua.md", "design create").replace("bracket.nc", program));
});

afterAll(async () => {
  await factory?.stop();
  await mill?.stop();
});

async function openJob(): Promise<string> {
  const { job } = await factory.json(guideCommand("opc-ua.md", "production job create"));
  onTestFinished(async () => void (await factory.run(`production job cancel ${job} --as mia`)));
  return job;
}

function waitForRecorded(config: string, recorded: number): Promise<void> {
  return factory.waitForStatus(config, { recorded, pending: 0, refused: [] });
}

test("restarts and outages of the server's and the node's network leave no gap and no duplicate", async () => {
  const job = await openJob();
  const link = await TcpProxy.start(port);
  onTestFinished(() => link.stop());
  const example = EXAMPLE.replace(":4840", `:${link.port}`).replace("above: 80", "below: 0");
  const settings = example.replace(
    "    nodes:\n",
    "    sampling-interval: 0s\n$&      feed: nsu=urn:example:mill;s=FeedOverride\n",
  );
  const config = factory.write("mill/outages.yaml", `${settings}buffer:\n  directory: outages\n`);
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
    await gateway.stop();
    gateway = factory.startGateway(config);
    await gateway.logged("subscribed to");
  };
  await cycle();
  await waitForRecorded(config, 1);
  await cycle(() => gateway.stop());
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

  const steps = await factory.stepsOf(job);
  expect(steps.map((it) => [it.step, it.from])).toEqual(starts.map((it) => ["milling", `${it}`]));
  const values: unknown[] = [];
  for (const { telemetryRoot } of steps)
    for (const it of await factory.telemetry(telemetryRoot))
      if (it["name"] === "temperature") values.push(it["value"]);
  expect(values).toEqual(Array.from({ length: starts.length * SAMPLES_PER_CYCLE }, (_, at) => 100 + at));
  expect(await factory.events("machine.conditionReported")).toEqual([]);

  // This variable has no history.
  await gateway.stop();
  mill.set("FeedOverride", 50);
  await restart();
  await waitForRecorded(config, starts.length + 1);
  await gateway.stop();
  expect(await factory.events("machine.conditionReported")).toMatchObject([
    { code: "DATA_GAP", level: "warning", text: expect.stringContaining("values of feed") },
  ]);
});

test("the guide's example records steps and a warning", async () => {
  const job = await openJob();
  const config = factory.write("mill/gateway.yaml", EXAMPLE.replace(":4840", `:${port}`));
  mill.set("SpindleTemperature", 40);
  const gateway = factory.startGateway(config);
  await gateway.logged("subscribed to");
  mill.set("State", "Executing");
  mill.set("SpindleTemperature", 85);
  // The server reports no change if the state has its earlier value again at the next sample.
  await eventually(async () =>
    expect(await factory.run(`production job show ${job} --as mia`)).toContain("RUNNING"),
  );
  mill.set("State", "NotExecuting");
  await gateway.logged("(completed step milling");
  await gateway.logged("(condition SPINDLE_HOT");
  await gateway.stop();
  const [step] = await factory.stepsOf(job);
  const [header] = await factory.telemetry(step?.telemetryRoot);
  expect(header).toMatchObject({ outcome: "completed", parameters: { program: "BRACKET.NC" } });
});
