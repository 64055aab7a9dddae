/** The gateway with real OctoPrint, its virtual printer and a real node in members mode. */
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  addDesignFile,
  bytesSource,
  equalBytes,
  idFromText,
  isRejection,
  signerOf,
  trustGenesis,
  WorkflowClient,
} from "@touchmark/client";
import { NATIVE_CRYPTO, readKeyFile } from "@touchmark/client/native";
import type { StreamHasher } from "@touchmark/core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { eventually, Factory, type GatewayProcess } from "./support/gateway.ts";
import { guideCommand } from "./support/guide-commands.ts";
import { OctoPrint } from "./support/octoprint.ts";
import { TcpProxy } from "./support/tcp-proxy.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/integrations/octoprint");
const JOB_FILE = "touchmark-job-";
/** Runs for ten minutes, so that it never ends before the test interrupts it. */
const LONG_PRINT = "G4 P200\n".repeat(3_000);

let factory: Factory;
let octoPrint: OctoPrint;
let link: TcpProxy;
let directory: string;
let gateway: GatewayProcess | undefined;

beforeAll(async () => {
  factory = await Factory.start();
  directory = join(factory.directory, "printer");
  cpSync(EXAMPLE, directory, { recursive: true });
  octoPrint = await OctoPrint.create(join(directory, "virtual-printer"));
  await octoPrint.start();
  link = await TcpProxy.start(octoPrint.port);
});

afterEach(async ({ task }) => {
  await gateway?.kill();
  if (task.result?.state === "fail") process.stdout.write(`The gateway's log:\n${gateway?.output}`);
});

afterAll(async () => {
  await link?.stop();
  await octoPrint?.kill();
  await factory?.stop();
});

/** Kills the running gateway with SIGKILL, and starts another one on the same buffer. */
async function restartGateway(extraKey = ""): Promise<GatewayProcess> {
  await gateway?.kill();
  const example = readFileSync(join(EXAMPLE, "gateway.yaml"), "utf8").replace(":5000", `:${link.port}`);
  gateway = factory.startGateway(factory.write("printer/gateway.yaml", `${example}    ${extraKey}\n`));
  return gateway;
}

async function publish(title: string, gcode: string): Promise<void> {
  await factory.run(
    `design publish ${factory.write(`${title}.gcode`, gcode)} --title ${title} --price 0.10 --as ada`,
  );
}

async function stepsOf(job: string) {
  return (await factory.events("job.stepRecorded")).filter((it) => it.job === job);
}

async function problems(): Promise<readonly string[]> {
  const conditions = await factory.events("machine.conditionReported");
  return conditions.filter((it) => it.level !== "normal").map((it) => `${it.code} ${it.level}: ${it.text}`);
}

async function waitUntilIdle(): Promise<void> {
  await eventually(() =>
    expect(gateway?.output).toMatch(/no job is ready to print(?![\s\S]*(?:ready for|started) print)/),
  );
  const status = `gateway status --config ${join(directory, "gateway.yaml")}`;
  await eventually(async () => expect(await factory.json(status)).toMatchObject({ pending: 0, refused: [] }));
  expect(octoPrint.jobFiles()).toEqual([]);
}

/** The files of the gateway and of OctoPrint that contain this text. */
function filesWith(text: string): readonly string[] {
  return [
    join(directory, "buffer"),
    join(directory, "virtual-printer"),
    join(factory.directory, "host-mia-printer"),
  ]
    .flatMap((it) => readdirSync(it, { recursive: true, withFileTypes: true }))
    .filter((it) => it.isFile() && readFileSync(join(it.parentPath, it.name)).includes(text))
    .map((it) => it.name);
}

test("N-574 to N-577: the guide's job is printed and recorded exactly twice, despite kill -9 and outages", async () => {
  const fromGuide = (start: string) =>
    guideCommand("octoprint.md", start).replace("printer/", `${directory}/`);
  await factory.run(fromGuide("design publish"));
  const { job } = await factory.json(fromGuide("job open"));
  await (await restartGateway()).logged("ready for print 1");
  expect(octoPrint.prints()).toBe(0);

  // The first request to print never arrives. The second one arrives, but its response is lost.
  for (const isDelivered of [false, true]) {
    const cut = link.cutAt('"print":true', { isDelivered });
    await octoPrint.confirmBedIsClear();
    await cut;
    await gateway?.kill();
    expect(filesWith("A short program")).toEqual([expect.stringContaining(JOB_FILE)]);
    link.restore();
    if (isDelivered) factory.network.cut();
    await (await restartGateway()).logged(isDelivered ? "succeeded" : "did not start");
  }
  await eventually(() => expect(octoPrint.jobFiles()).toEqual([]));
  expect([octoPrint.prints(), await stepsOf(job)]).toEqual([1, []]);

  // The second print ends while the gateway is down.
  factory.network.restore();
  await (await restartGateway()).logged("ready for print 2");
  await octoPrint.confirmBedIsClear();
  await octoPrint.waitForState("Printing", JOB_FILE);
  await gateway?.kill();
  await octoPrint.waitForState("Operational", JOB_FILE);
  await restartGateway();
  await waitUntilIdle();

  const steps = await stepsOf(job);
  expect([octoPrint.prints(), steps.map((it) => it.step)]).toEqual([2, ["print", "print"]]);
  for (const { telemetryRoot } of steps) {
    const samples = await factory.telemetry(telemetryRoot);
    expect(samples).toContainEqual(expect.objectContaining({ name: "tool0.target", value: 200 }));
    expect(samples.filter((it) => "gap" in it)).toEqual([]);
  }
  expect(await factory.events("job.started")).toHaveLength(1);
  expect(await problems()).toEqual([]);
  expect(filesWith("A short program")).toEqual([]);
  expect(await factory.run(fromGuide("job finish"))).toContain("Made 2 units");
});

test("N-575, N-577: a cancellation, a printer error and a crash of OctoPrint are each recorded, and not repeated", async () => {
  await publish("Tower", LONG_PRINT);
  const job = await factory.openJob("Tower", "--qty 3 --as mia");
  const before = octoPrint.prints();
  const running = await restartGateway();
  const failures = [
    () => octoPrint.post("job", { command: "cancel" }),
    async () => {
      await octoPrint.post("printer/command", { command: "!!DEBUG:trigger_fatal_error_marlin" });
      await running.logged("waiting for OctoPrint to connect");
      await octoPrint.post("connection", { command: "connect" });
    },
    async () => {
      await octoPrint.kill();
      await octoPrint.start();
    },
  ];
  for (const [at, fail] of failures.entries()) {
    await running.logged(`ready for print ${at + 1}`);
    expect(octoPrint.jobFiles()).toEqual([]);
    await octoPrint.confirmBedIsClear();
    await octoPrint.waitForState("Printing", JOB_FILE);
    await fail();
  }
  await waitUntilIdle();
  expect(octoPrint.prints() - before).toBe(3);
  expect((await stepsOf(job)).map((it) => it.step)).toEqual(failures.map(() => "print:interrupted"));
  expect((await problems()).filter((it) => !it.startsWith("DATA_GAP"))).toEqual([
    expect.stringMatching(/^PRINT_FAILED warning: .*cancelled/),
    expect.stringMatching(/^PRINT_FAILED fault: The print failed: /),
    expect.stringMatching(/^PRINT_FAILED fault: .*no result/),
  ]);
  await factory.run(`job abort ${job} --as mia`);
});

/** Stores other G-code under the digest of the newest design's file, as a dishonest designer could. */
async function replaceFile(original: string, forged: string): Promise<void> {
  const { hasher: honest } = NATIVE_CRYPTO;
  const [digest, bytes] = [honest.sha256(Buffer.from(original)), Buffer.from(forged)];
  const hasher: StreamHasher = {
    ...honest,
    createSha256() {
      const hash = honest.createSha256();
      const lie = (actual: typeof digest) => (equalBytes(actual, honest.sha256(bytes)) ? digest : actual);
      return { update: (chunk) => hash.update(chunk), digest: () => lie(hash.digest()) };
    },
  };
  const client = new WorkflowClient({
    apis: [await factory.apiOf("ada")],
    trusted: trustGenesis(JSON.parse(readFileSync(join(factory.home, "genesis.json"), "utf8"))),
    key: signerOf(await readKeyFile(join(factory.home, "keys/ada.json"), () => Promise.resolve(""))),
    crypto: { ...NATIVE_CRYPTO, hasher },
  });
  const version = idFromText("vers", (await factory.events("design.registered")).at(-1)?.version);
  if (isRejection(version)) throw new Error("no design is registered");
  await addDesignFile(client, { version, file: { name: "forged.gcode", source: bytesSource(bytes) } });
}

test("N-574: a file with a wrong digest prints nothing, and the next job prints its restricted file", async () => {
  await publish("Forged", "G4 P1\n");
  await replaceFile("G4 P1\n", "M104 S300\n");
  const forged = await factory.openJob("Forged", "--due 1d --as mia");
  await publish("Restricted", "G4 P2\n");
  await factory.run("file restrict Restricted --machines DEV-1 --as ada");
  await factory.run("machine certify mia-printer --as certifier");
  const restricted = await factory.openJob("Restricted", "--due 2d --as mia");
  const before = octoPrint.prints();
  await restartGateway(`encryption-key-file: ${join(factory.home, "keys/mia-printer.encryption.txt")}`);
  await octoPrint.confirmBedIsClear();
  await gateway?.logged("succeeded");
  await waitUntilIdle();
  expect((await problems()).filter((it) => it.startsWith("FILE_MISMATCH fault"))).toHaveLength(1);
  expect(await factory.run(`job show ${forged} --as mia`)).toContain("OPEN");
  expect([octoPrint.prints() - before, (await stepsOf(restricted)).length]).toEqual([1, 1]);
  expect(filesWith("M104 S300")).toEqual([]);
});
