/** The gateway with real Mosquitto and a real node in members mode. Its host has only the machine's key. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { rootCertificates } from "node:tls";
import { promisify } from "node:util";
import { MILLISECOND } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../../../packages/cli/test/support/test-io.ts";
import type { Factory } from "./support/gateway.ts";
import { BROKER_USER, type Mosquitto } from "./support/mosquitto.ts";
import { MqttFactory } from "./support/mqtt-factory.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/integrations/mqtt");
/** A transaction is valid for 30 seconds. */
const PAST_VALIDITY_MS = 32_000;
const INTERRUPTED = [
  { code: "EXECUTED", isDelivered: true },
  { code: "LOST", isDelivered: false },
];

let plant: MqttFactory;
let factory: Factory;
let broker: Mosquitto;
let expiredAtMs: number;

beforeAll(async () => {
  plant = await MqttFactory.start();
  ({ factory, broker } = plant);
  // These transactions expire while the other tests run. A later test checks their outcome.
  for (const { code, isDelivered } of INTERRUPTED) {
    const gateway = factory.startGateway(doorConfig(code));
    await gateway.logged("subscribed to");
    const cut = factory.network.cutAt("POST /v1/transactions", { isDelivered });
    await broker.publish(`${code}/text/door`, "open");
    await cut;
    await gateway.stop();
    factory.network.restore();
  }
  expiredAtMs = Date.now() + PAST_VALIDITY_MS;
});

afterAll(() => plant?.stop());

function doorConfig(code: string): string {
  return plant.configure(code, `conditions: [{ code: ${code}, observation: door, is: open }]`);
}

async function conditionsWith(code: string) {
  return (await factory.events("machine.conditionReported")).filter((it) => it.code === code);
}

async function publishStep(name: string, time: number): Promise<void> {
  await broker.publish(`${name}/json`, { time, state: "running" });
  await broker.publish(`${name}/json`, { time: time + 1, state: "idle" });
}

test("the example records a step with its telemetry and a warning", async () => {
  const job = await factory.openJob("Bracket");
  const text = readFileSync(join(EXAMPLE, "gateway.yaml"), "utf8");
  const config = factory.write("example/gateway.yaml", text.replace(":1883", `:${broker.port}`));
  expect(await factory.run(`production gateway --config ${config} --check --as mia-printer`)).toContain(
    "is valid",
  );
  const gateway = factory.startGateway(config);
  await gateway.logged("subscribed to");
  await promisify(execFile)(process.execPath, [join(EXAMPLE, "machine.ts"), `${broker.port}`]);
  await factory.waitForStatus(config, { recorded: 3, pending: 0, refused: [] });

  const steps = await factory.stepsOf(job);
  expect(steps.map((it) => it.step)).toEqual(["mill"]);
  const [header, ...samples] = await factory.telemetry(steps[0]?.telemetryRoot);
  expect(header).toMatchObject({ outcome: "completed", parameters: { program: "BRACKET.NC" } });
  expect(samples.filter((it) => it["name"] === "spindle.temperature").map((it) => it["value"])).toEqual([
    41, 63, 84, 58,
  ]);
  await expect(factory.telemetry(steps[0]?.telemetryRoot, "max")).rejects.toThrow("no file");
  expect((await conditionsWith("SPINDLE_HOT")).map((it) => it.level)).toEqual(["warning", "normal"]);

  const second = factory.startGateway(config);
  expect(await second.exited).toBe(EXIT.usage);
  expect(second.output).toContain("another gateway is using the buffer");
  expect(await gateway.stop()).toBe(EXIT.ok);
  await factory.run(`production job finish ${job} --as mia`);
});

test("counted pieces become a batch of a private part, which consumes the lots of its bill", async () => {
  for (const command of [
    "part create BLANK",
    "part create PIN",
    "part bill set PIN BLANK=2",
    "production lot import BLANK 1000",
    "production job create PIN --stock --quantity 300",
  ])
    await factory.run(`${command} --as mia`);
  const config = plant.configure("count", "batches: { counter: parts, size: 300 }");
  const gateway = factory.startGateway(config);
  await gateway.logged("subscribed to");
  for (const parts of [20, 320]) await broker.publish("count/json", { time: Date.now() + parts, parts });
  await factory.waitForStatus(config, { recorded: 1, refused: [] });
  await gateway.stop();
  await factory.run("production job close PIN --as mia");
  expect(await factory.run("production stock --part PIN --as mia")).toContain("300pcs");
  expect(await factory.run("production stock --part BLANK --as mia")).toContain("400pcs");
});

test("kill -9, restarts and outages leave no gap and no duplicate", () => plant.expectNoLoss(4, "interrupt"));

test("work without a certain job and malformed input are set aside, and block nothing", async () => {
  const config = plant.configure("aside");
  const gateway = factory.startGateway(config);
  await gateway.logged("subscribed to");
  const earlier = Date.now() - 600_000;
  await publishStep("aside", earlier);
  await gateway.logged("refused event 2");
  const job = await factory.openJob("Bracket");
  await publishStep("aside", earlier + 10);
  await broker.publish("aside/json", '{"state": "runn');
  await publishStep("aside", Date.now());
  await publishStep("aside", Date.now() + 3_600_000);
  await factory.waitForStatus(config, { refused: [{}, {}, {}] });
  expect(await factory.run(`production gateway status --config ${config}`)).toMatch(
    /recorded +1.*event 2.*no open job.*event 4.*opened after.*event 8.*DEADLINE_OUT_OF_BOUNDS.*aside\/json: the payload is not valid JSON.*"runn/s,
  );
  expect(await factory.stepsOf(job)).toHaveLength(1);

  const other = await factory.openJob("Bracket");
  await factory.run(`production gateway discard 8 --config ${config}`);
  await factory.run(`production gateway retry 2 --job ${other} --config ${config} --as mia-printer`);
  await factory.waitForStatus(config, { recorded: 2 });
  await factory.run(`production gateway retry --config ${config}`);
  await gateway.logged("several jobs");
  await factory.run(`production job cancel ${other} --as mia`);
  await factory.run(`production gateway retry --config ${config}`);
  await factory.waitForStatus(config, { recorded: 3, refused: [] });
  expect((await factory.stepsOf(other)).map((it) => it.from)).toEqual([`${BigInt(earlier) * MILLISECOND}`]);
  expect(await factory.stepsOf(job)).toHaveLength(2);
  await gateway.stop();

  // The same activity in an empty buffer.
  const fresh = plant.configure("fresh", "steps: { job: job }");
  const again = factory.startGateway(fresh);
  await again.logged("subscribed to");
  await broker.publish("fresh/json", { job });
  await publishStep("fresh", earlier + 10);
  await again.logged("the same telemetry is already stored");
  await again.stop();
  await factory.run(`production job cancel ${job} --as mia`);
});

test("a reader records meter readings and a unit's temperature, over TLS with credentials", async () => {
  await factory.publish("Pump");
  for (const line of [
    "service plan Pump --max-rate hours=100000/1s --as ada",
    "production job start Pump --stock --machine mia-printer --as mia",
    "production job finish Pump --as mia",
    "key create counter --insecure-plain-keys",
    "service authorise PUMP-1 --to certifier --as mia",
    "service meter bind PUMP-1 --device counter --as certifier",
    "production machine create logger --type reader --model T1 --as mia",
  ])
    await factory.run(line);
  const unit = (await factory.events("meter.bound")).at(-1)?.unit;
  const settings = (tls: string) => `${tls}
cert-file: ${broker.certificate}
key-file: ${broker.key}
protocol: 3.1.1
username: ${BROKER_USER.username}
password-file: password
meters: [{ unit: ${unit}, key: counter, every: 1s, values: { hours: { observation: seconds, divide-by: 3600 } } }]
unit-conditions: [{ unit: ${unit}, every: 1s, observation: temp, measured: temperature, in: mC, multiply-by: 1000 }]`;
  const start = (tls: string, password: string) => {
    factory.write("tls/password", `${password}\n`);
    return factory.startGateway(
      plant.configure("tls", settings(tls), `mqtts://localhost:${broker.tlsPort}`),
      "interrupt",
      ["logger", "counter"],
    );
  };
  const denied = start("", BROKER_USER.password);
  await denied.logged("self-signed certificate");
  await denied.stop();
  // The gateway adopts replaced files without a restart.
  factory.write("tls/ca.pem", rootCertificates[0] ?? "");
  const gateway = start("ca-file: ca.pem", "wrong");
  await gateway.logged("self-signed certificate");
  factory.write("tls/ca.pem", readFileSync(broker.certificate, "utf8"));
  await gateway.logged("Not authorized");
  factory.write("tls/password", BROKER_USER.password);
  await gateway.logged("subscribed to");
  const time = Date.now();
  await broker.publish("tls/json", { time, seconds: 7_300 });
  await broker.publish("tls/json", { time, temp: -2.5 });
  await gateway.logged("(reading hours=2 ");
  await gateway.logged("(temperature from");
  expect(await factory.events("unit.conditionReported")).toMatchObject([
    { min: -2_500, max: -2_500, in: "mC" },
  ]);
  expect(await factory.events("meter.read"), gateway.output).toMatchObject([
    { unit, totals: [{ meter: "hours", value: 2 }] },
  ]);
  await gateway.stop();
});

test.each(INTERRUPTED)(
  "a transaction that is $code before an outage longer than its validity is recorded once",
  async ({ code, isDelivered }) => {
    await sleep(Math.max(0, expiredAtMs - Date.now()));
    expect(await conditionsWith(code)).toHaveLength(isDelivered ? 1 : 0);
    const config = doorConfig(code);
    const gateway = factory.startGateway(config);
    await factory.waitForStatus(config, { recorded: 1, pending: 0 });
    await gateway.stop();
    expect(await conditionsWith(code)).toHaveLength(1);
  },
);

// This ends the sessions of all gateways, so it comes last.
test("a broker that restarts without its sessions causes a reported gap", async () => {
  const gateway = factory.startGateway(plant.configure("gap"));
  await gateway.logged("subscribed to");
  await broker.restart();
  await gateway.logged("(condition DATA_GAP");
  expect(await conditionsWith("DATA_GAP")).toHaveLength(1);
});
