/** A file of 500 MB through the CLI and four validators. It reads memory use from /proc, so it needs Linux. */
import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, createReadStream, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { writeKeyFile } from "@touchmark/client/native";
import { idFromText, isRejection, must, secretKeyFromSeed } from "@touchmark/core";
import { afterAll, expect, test } from "vitest";
import { NODES, RAISED_BUDGET, TestNetwork } from "../../support/network.ts";

const TOUCHMARK = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const MB = 1_000_000;
const SIZE_MB = 500;
const EXTRA_MB_MAX = 200;
/** The seed of the first party of a `TestNetwork`. */
const PARTY_SEED = 100;
const NODE_INDEXES = Array.from({ length: NODES }, (_, i) => i);

afterAll(() => TestNetwork.stopAll());

/** 0 once the process has exited. */
function memoryMb(pid: number, field: "VmRSS" | "VmHWM"): number {
  try {
    const kib = new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return Math.round((1_024 * Number(kib ?? 0)) / MB);
  } catch {
    return 0;
  }
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest("hex");
}

/** Runs the CLI in its own process, and kills it as soon as `killWhen` is true. */
async function runCli(network: TestNetwork, words: readonly string[], killWhen?: () => Promise<boolean>) {
  const target = ["--node", network.urlOf(0), "--trust", join(network.directory, "genesis.json")];
  const flags = ["--home", join(network.directory, "user"), "--as", "owner", "--json", "--timeout", "10m"];
  const child = spawn(process.execPath, [TOUCHMARK, ...words, ...target, ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [ended, startedAt] = [once(child, "close"), performance.now()];
  let [out, peakMb] = ["", 0];
  child.stdout.on("data", (chunk) => {
    out += chunk;
  });
  while (child.exitCode === null && child.signalCode === null) {
    peakMb = Math.max(peakMb, memoryMb(must(child.pid, "a process"), "VmHWM"));
    if (await killWhen?.()) child.kill("SIGKILL");
    await setTimeout(50);
  }
  await ended;
  expect(child.exitCode ?? child.signalCode, out).toBe(killWhen === undefined ? 0 : "SIGKILL");
  return { out, peakMb, seconds: Math.round((performance.now() - startedAt) / 1_000) };
}

/** Submits one payment after another to node 1, and returns the sorted latencies in milliseconds. */
async function payUntil(
  network: TestNetwork,
  isDone: (count: number) => boolean,
): Promise<readonly number[]> {
  const latencies: number[] = [];
  while (!isDone(latencies.length)) {
    const startedAt = performance.now();
    expect(await network.submit(network.payment(1 + (latencies.length % 3), 0, 1), 1)).toBe("ok");
    latencies.push(Math.round(performance.now() - startedAt));
    await setTimeout(200);
  }
  return latencies.sort((a, b) => a - b);
}

function summaryOf(latencies: readonly number[]) {
  return { count: latencies.length, medianMs: latencies[latencies.length >> 1], maxMs: latencies.at(-1) };
}

test("F-2 F-3 500 MB go up and down in under 200 MB of extra memory, resume after kill -9, and do not stall finality", async () => {
  const network = await TestNetwork.create({ parameters: RAISED_BUDGET });
  await network.startNodes(network.validators);
  const pathOf = (...parts: readonly string[]) => join(network.directory, ...parts);
  await network.mint();
  mkdirSync(pathOf("user", "keys"), { recursive: true });
  const key = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(PARTY_SEED));
  await writeKeyFile(pathOf("user", "keys", "owner.json"), key, undefined);
  writeFileSync(pathOf("small"), randomBytes(1_000));
  for (let i = 0; i < SIZE_MB; i++) appendFileSync(pathOf("large"), randomBytes(MB));
  const fileOf = ({ out }: { out: string }) => (JSON.parse(out) as { file: string }).file;
  async function transferredMb(kind: string): Promise<number> {
    const metrics = await network.metricsOf(0).catch(() => "");
    return Number(new RegExp(`transferred_bytes_total{kind="${kind}"} (\\d+)`).exec(metrics)?.[1] ?? 0) / MB;
  }

  const smallPut = await runCli(network, ["file", "create", pathOf("small")]);
  const smallGet = await runCli(network, [
    "file",
    "download",
    fileOf(smallPut),
    "--out",
    pathOf("small.copy"),
  ]);
  const idle = await payUntil(network, (count) => count === 30);
  const baseMb = NODE_INDEXES.map((it) => memoryMb(network.pidOf(it), "VmRSS"));
  const extraMbOf = (node: number) => memoryMb(network.pidOf(node), "VmHWM") - must(baseMb[node], "a base");
  let isTransferred = false;
  const payments = payUntil(network, () => isTransferred);

  const put = ["file", "create", pathOf("large")];
  const killedPut = await runCli(network, put, async () => (await transferredMb("upload")) > 0.3 * SIZE_MB);
  const killedNodeMb = extraMbOf(0);
  await network.kill(0);
  network.start(0);
  await network.healthy(0);
  const resumedPut = await runCli(network, put);
  const uploadedAgainMb = await transferredMb("upload");
  const id = idFromText("file", fileOf(resumedPut));
  if (isRejection(id)) throw new Error(`${id}`);

  const get = ["file", "download", fileOf(resumedPut), "--out", pathOf("large.copy")];
  const killedGet = await runCli(network, get, async () => (await transferredMb("download")) > 0.5 * SIZE_MB);
  const resumedGet = await runCli(network, get);
  await network.until("four copies", async () => (await network.apis[0]?.fileCopies(id))?.copies === NODES);
  isTransferred = true;
  const busy = await payments;

  const figures = {
    putSeconds: killedPut.seconds + resumedPut.seconds,
    getSeconds: killedGet.seconds + resumedGet.seconds,
    uploadedAgainMb,
    downloadedMb: await transferredMb("download"),
    extraMb: {
      put: Math.max(killedPut.peakMb, resumedPut.peakMb) - smallPut.peakMb,
      get: Math.max(killedGet.peakMb, resumedGet.peakMb) - smallGet.peakMb,
      nodes: [killedNodeMb, ...NODE_INDEXES.map(extraMbOf)],
    },
    finalityIdle: summaryOf(idle),
    finalityBusy: summaryOf(busy),
  };
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
  expect(await digestOf(pathOf("large.copy"))).toBe(await digestOf(pathOf("large")));
  expect(uploadedAgainMb).toBeLessThan(0.75 * SIZE_MB);
  expect(figures.downloadedMb).toBeLessThan(1.25 * SIZE_MB);
  expect(Math.max(...Object.values(figures.extraMb).flat())).toBeLessThan(EXTRA_MB_MAX);
  // A stall would let almost no payment through during the transfers.
  expect(busy.length).toBeGreaterThan((figures.putSeconds + figures.getSeconds) / 5);
  expect(NODE_INDEXES.flatMap((it) => network.errorsOf(it))).toEqual([]);
});
