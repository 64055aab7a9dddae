/** The cases that run with both the fake and the real OctoPrint. */

import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesSource } from "@touchmark/client/files";
import { signerOf } from "@touchmark/client/keys";
import { trustGenesis } from "@touchmark/client/light";
import { NATIVE_CRYPTO, readKeyFile } from "@touchmark/client/native";
import type { StreamHasher } from "@touchmark/core";
import { equalBytes, idFromText, isRejection } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import { addDesignFile } from "@touchmark/tasks/designs";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { claimPorts } from "../../../support/ports.ts";
import { type Ending, eventually, type RunningCommand } from "./command.ts";
import { Factory } from "./gateway.ts";
import { guideCommand } from "./guide-commands.ts";
import type { OctoPrint } from "./octoprint.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const EXAMPLE = join(import.meta.dirname, "../../../../examples/integrations/octoprint");
const JOB_FILE = "touchmark-job-";
/** Runs for ten minutes, so that it never ends before the test interrupts it. */
const LONG_PRINT = "G4 P200\n".repeat(3_000);

let factory: Factory;
let octoPrint: OctoPrint;
let link: TcpProxy;
let directory: string;
let gateway: RunningCommand | undefined;
let ending: Ending;

/** Sets up the calling file. `gatewayEnding` is how the cases stop the gateway. */
export function usePrinter(Printer: typeof OctoPrint, gatewayEnding: Ending): void {
  beforeAll(async () => {
    ending = gatewayEnding;
    factory = await Factory.start();
    directory = join(factory.directory, "printer");
    cpSync(EXAMPLE, directory, { recursive: true });
    octoPrint = new Printer(join(directory, "virtual-printer"), (await claimPorts()) + 1);
    await octoPrint.start();
    link = await TcpProxy.start(octoPrint.port);
  });

  afterEach(async ({ task }) => {
    await gateway?.stop();
    if (task.result?.state === "fail") process.stdout.write(`The gateway's log:\n${gateway?.output}`);
  });

  afterAll(async () => {
    await link?.stop();
    await octoPrint?.kill();
    await factory?.stop();
  });
}

/** Stops the running gateway, and starts another one on the same buffer. */
async function restartGateway(extraKey = ""): Promise<RunningCommand> {
  await gateway?.stop();
  const example = readFileSync(join(EXAMPLE, "gateway.yaml"), "utf8").replace(":5000", `:${link.port}`);
  const config = `${example}    poll-interval: 250ms\n    ${extraKey}\n`;
  gateway = factory.startGateway(factory.write("printer/gateway.yaml", config), ending);
  return gateway;
}

async function publish(title: string, gcode: string): Promise<void> {
  await factory.run(
    `design create ${factory.write(`${title}.gcode`, gcode)} --title ${title} --price 0.10 --as ada`,
  );
}

async function problems(): Promise<readonly string[]> {
  const conditions = await factory.events("machine.conditionReported");
  return conditions.filter((it) => it.level !== "normal").map((it) => `${it.code} ${it.level}: ${it.text}`);
}

async function waitUntilIdle(): Promise<void> {
  await eventually(() =>
    expect(gateway?.output).toMatch(/no job is ready to print(?![\s\S]*(?:ready for|started) print)/),
  );
  await factory.waitForStatus(join(directory, "gateway.yaml"), { pending: 0, refused: [] });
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

/** `outages` cut the link at a request to print. The last request must be delivered. */
export async function printGuideJob(outages: readonly { readonly isDelivered: boolean }[]): Promise<void> {
  const fromGuide = (start: string) =>
    guideCommand("octoprint.md", start).replace("printer/", `${directory}/`);
  await factory.run(fromGuide("design create"));
  const { job } = await factory.json(fromGuide("production job create"));
  await (await restartGateway()).logged("ready for print 1");
  expect(octoPrint.prints()).toBe(0);

  for (const { isDelivered } of outages) {
    const cut = link.cutAt('"print":true', { isDelivered });
    await octoPrint.confirmBedIsClear();
    await cut;
    await gateway?.stop();
    expect(filesWith("A short program")).toEqual([expect.stringContaining(JOB_FILE)]);
    link.restore();
    if (isDelivered) {
      factory.network.cut();
      await octoPrint.finishPrint();
    }
    await (await restartGateway()).logged(isDelivered ? "succeeded" : "did not start");
  }
  await eventually(() => expect(octoPrint.jobFiles()).toEqual([]));
  expect([octoPrint.prints(), await factory.stepsOf(job)]).toEqual([1, []]);

  // The second print ends while the gateway is down.
  factory.network.restore();
  await (await restartGateway()).logged("ready for print 2");
  await octoPrint.confirmBedIsClear();
  await octoPrint.waitForState("Printing", JOB_FILE);
  await gateway?.stop();
  await octoPrint.finishPrint();
  await octoPrint.waitForState("Operational", JOB_FILE);
  await restartGateway();
  await waitUntilIdle();

  const steps = await factory.stepsOf(job);
  expect([octoPrint.prints(), steps.map((it) => it.step)]).toEqual([2, ["print", "print"]]);
  for (const { telemetryRoot } of steps) {
    const samples = await factory.telemetry(telemetryRoot);
    expect(samples).toContainEqual(expect.objectContaining({ name: "tool0.target", value: 200 }));
    expect(samples.filter((it) => "gap" in it)).toEqual([]);
  }
  expect(await factory.events("job.started")).toHaveLength(1);
  expect(await problems()).toEqual([]);
  expect(filesWith("A short program")).toEqual([]);
  expect(await factory.run(fromGuide("production job finish"))).toContain("Made 2 units");
}

interface Failure {
  cause(): Promise<void>;
  /** The condition that the gateway reports. */
  readonly problem: RegExp;
}

export const cancelPrint: Failure = {
  cause: () => octoPrint.post("job", { command: "cancel" }),
  problem: /^PRINT_FAILED warning: .*cancelled/,
};

export const failPrinter: Failure = {
  async cause() {
    await octoPrint.post("printer/command", { command: "!!DEBUG:trigger_fatal_error_marlin" });
    await gateway?.logged("waiting for OctoPrint to connect");
    await octoPrint.post("connection", { command: "connect" });
  },
  problem: /^PRINT_FAILED fault: The print failed: /,
};

export const crashOctoPrint: Failure = {
  async cause() {
    await octoPrint.kill();
    await octoPrint.start();
  },
  problem: /^PRINT_FAILED fault: .*no result/,
};

export async function printFailures(failures: readonly Failure[]): Promise<void> {
  await publish("Tower", LONG_PRINT);
  const job = await factory.openJob("Tower", `--quantity ${failures.length} --as mia`);
  const before = octoPrint.prints();
  const running = await restartGateway();
  for (const [at, failure] of failures.entries()) {
    await running.logged(`ready for print ${at + 1}`);
    expect(octoPrint.jobFiles()).toEqual([]);
    await octoPrint.confirmBedIsClear();
    await octoPrint.waitForState("Printing", JOB_FILE);
    await failure.cause();
  }
  await waitUntilIdle();
  expect(octoPrint.prints() - before).toBe(failures.length);
  expect((await factory.stepsOf(job)).map((it) => it.step)).toEqual(failures.map(() => "print:interrupted"));
  expect((await problems()).filter((it) => !it.startsWith("DATA_GAP"))).toEqual(
    failures.map((it) => expect.stringMatching(it.problem)),
  );
  await factory.run(`production job cancel ${job} --as mia`);
}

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
  const client = new TaskClient({
    apis: [await factory.apiOf("ada")],
    trusted: trustGenesis(JSON.parse(readFileSync(join(factory.home, "genesis.json"), "utf8"))),
    key: signerOf(await readKeyFile(join(factory.home, "keys/ada.json"), () => Promise.resolve(""))),
    crypto: { ...NATIVE_CRYPTO, hasher },
  });
  const version = idFromText("vers", (await factory.events("design.registered")).at(-1)?.version);
  if (isRejection(version)) throw new Error("no design is registered");
  await addDesignFile(client, { version, file: { name: "forged.gcode", source: bytesSource(bytes) } });
}

export async function printForgedFile(): Promise<void> {
  await publish("Forged", "G4 P1\n");
  await replaceFile("G4 P1\n", "M104 S300\n");
  const forged = await factory.openJob("Forged", "--due 1d --as mia");
  await publish("Restricted", "G4 P2\n");
  await factory.run("file restrict Restricted --machines DEV-1 --as ada");
  await factory.run("production machine certify mia-printer --as certifier");
  const restricted = await factory.openJob("Restricted", "--due 2d --as mia");
  const before = octoPrint.prints();
  await restartGateway(`encryption-key-file: ${join(factory.home, "keys/mia-printer.encryption.txt")}`);
  await octoPrint.confirmBedIsClear();
  await octoPrint.finishPrint();
  await gateway?.logged("succeeded");
  await waitUntilIdle();
  expect((await problems()).filter((it) => it.startsWith("FILE_MISMATCH fault"))).toHaveLength(1);
  expect(await factory.run(`production job show ${forged} --as mia`)).toContain("OPEN");
  expect([octoPrint.prints() - before, (await factory.stepsOf(restricted)).length]).toEqual([1, 1]);
  expect(filesWith("M104 S300")).toEqual([]);
}
