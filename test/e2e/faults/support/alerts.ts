/** A real Prometheus that scrapes one of four validators, with the rules in `deploy`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { issueCertificate } from "../../../../packages/node/test/config/certificate.ts";
import { DEPLOY } from "../../../support/monitoring.ts";
import type { TestNetwork } from "../../../support/network.ts";
import { withClockShift } from "./clock-shift.ts";
import type { SmallDisk } from "./small-disk.ts";
import { HOUR_MS } from "./wrong-clocks.ts";

const [SCRAPED, FROZEN, KILLED] = [0, 2, 3];
const IDLE_BLOCKS = 3;

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: "pending" | "firing";
}

/** `list` returns the alerts in a state, each with the operator that it names. */
function startPrometheus(network: TestNetwork, isFullSize: boolean) {
  const { directory } = network;
  const copy = (name: string, durations: RegExp) => {
    const text = readFileSync(join(DEPLOY, name), "utf8").replace(":7703", `:${network.portOf(SCRAPED) + 3}`);
    writeFileSync(join(directory, name), isFullSize ? text : text.replaceAll(durations, "1s"));
  };
  copy("alerts.yml", /(?<=for: )\d+[sm]|(?<=\[)\d+[mh](?=\])/g);
  copy("prometheus.yml", /(?<=interval: )\w+/g);
  const address = `127.0.0.1:${network.portOf(SCRAPED) + 9}`;
  const program = (process.env["PROMTOOL"] ?? "promtool").replace(/promtool$/, "prometheus");
  const flags = [
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=prometheus",
    `--web.listen-address=${address}`,
  ];
  const child = spawn(program, flags, { cwd: directory, stdio: "ignore" });
  const exited = once(child, "exit");
  const stop = async () => {
    child.kill("SIGKILL");
    await exited;
  };
  onTestFinished(stop);
  const list = async (state: Alert["state"]) => {
    const alerts: readonly Alert[] = JSON.parse(await (await fetch(`http://${address}/api/v1/alerts`)).text())
      .data.alerts;
    // The other volumes are on the disk of the test's host.
    return alerts
      .filter((it) => it.state === state && (it.labels["volume"] ?? "data") === "data")
      .map(({ labels }) => `${labels["alertname"]?.replace("Touchmark", "")} ${labels["name"] ?? ""}`.trim());
  };
  return { list, stop };
}

/** The validators must be running on the disk. Returns the seconds from each fault to its alert. */
export async function expectAlerts(network: TestNetwork, disk: SmallDisk, isFullSize: boolean) {
  const wait = { timeout: isFullSize ? 900_000 : 120_000, interval: 250 };
  const prometheus = startPrometheus(network, isFullSize);
  const seconds: Record<string, number> = {};
  const fire = async (...names: readonly string[]) => {
    const since = performance.now();
    await vi.waitFor(async () => {
      const firing = await prometheus.list("firing");
      for (const it of names)
        if (firing.includes(it)) seconds[it] ??= Math.round((performance.now() - since) / 1_000);
      expect(firing).toEqual(expect.arrayContaining([...names]));
    }, wait);
  };
  const probe = (path: string, text: RegExp) =>
    expect.poll(() => disk.page(SCRAPED, path), wait).toMatch(text);
  const metric = (series: RegExp) => network.metric(SCRAPED, series);
  const { cert, key } = issueCertificate(network.directory, 90);
  const start = (shiftMs: number) =>
    network.startWith(
      SCRAPED,
      { wrapper: disk.wrapper, ...withClockShift(shiftMs) },
      "--api-tls-cert",
      cert,
      "--api-tls-key",
      key,
    );

  await disk.resize(1_250);
  await network.kill(SCRAPED, "SIGTERM");
  start(0);
  await probe("/safe-to-stop", /^200/);
  // This alert waits for a day. It shows that Prometheus has scraped the node.
  await expect.poll(() => prometheus.list("pending"), wait).toEqual(["BackupMissing"]);
  await expect.poll(() => prometheus.list("firing"), wait).toEqual([]);
  if (isFullSize) {
    const end = (await metric(/height\{stage="final"/)) + IDLE_BLOCKS;
    const fired = new Set<string>();
    await vi.waitFor(
      async () => {
        for (const it of await prometheus.list("firing")) fired.add(it);
        expect(await metric(/height\{stage="final"/)).toBeGreaterThanOrEqual(end);
      },
      { ...wait, interval: 5_000 },
    );
    expect([...fired]).toEqual([]);
    expect(await metric(/missed_votes.*Registrar [123]/)).toBe(0);
  }

  await network.kill(KILLED);
  disk.fill(1_080);
  issueCertificate(network.directory, 2);
  network.signal(SCRAPED, "SIGHUP");
  await Promise.all([
    network.pay(1),
    fire(`ValidatorNotVoting Registrar ${KILLED}`, "QuorumAtRisk", "DiskAlmostFull", "CertificateExpiring"),
  ]);
  await probe("/consensus", /^200/);
  await probe("/safe-to-stop", /^503 the chain would stop.*Registrar 3 .*disconnected/s);

  network.signal(FROZEN, "SIGSTOP");
  writeFileSync(key, "");
  network.signal(SCRAPED, "SIGHUP");
  await fire("QuorumLost", "ReloadFailed", ...(isFullSize ? ["ChainStalled"] : []));
  expect(await metric(/missed_votes.*Registrar 3/)).toBeGreaterThan(0);
  await probe("/consensus", /^503 no quorum/);
  await probe("/ready", /^200/);
  issueCertificate(network.directory, 90);
  if (isFullSize) {
    const age = await metric(/block_age/);
    await network.kill(SCRAPED, "SIGTERM");
    start(0);
    await probe("/ready", /^503 too few validators/);
    expect(await metric(/block_age/)).toBeGreaterThan(age);
  }

  network.signal(FROZEN, "SIGCONT");
  await network.kill(SCRAPED, "SIGTERM");
  disk.recordGrowth(SCRAPED);
  start(HOUR_MS);
  await probe("/ready", /^503 wrong clock/);
  await expect.poll(() => metric(/block_age/), wait).toBeLessThan(HOUR_MS / 1_000);
  await fire("ClockWrong", "DiskFillingUp");
  await prometheus.stop();
  return seconds;
}
