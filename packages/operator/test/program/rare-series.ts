import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readConfig } from "@touchmark/node/config/config";
import { homePaths } from "@touchmark/node/config/home";
import { Log } from "@touchmark/node/telemetry/log";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import { NodeMetrics } from "@touchmark/node/telemetry/node-metrics";
import { FileTelemetry } from "@touchmark/services/files/file-telemetry";
import type { StateView } from "@touchmark/state";
import { onTestFinished } from "vitest";
import { issueCertificate } from "../../../node/test/config/certificate.ts";
import { HostMonitor } from "../../src/admin/host-monitor.ts";

/** The series that a healthy node without TLS, peers, a history, refusals or a scheduled upgrade does not have. */
export async function rareSeries(beforeUpgrade: StateView): Promise<string> {
  const node = new NodeMetrics();
  node.updateVersions(
    beforeUpgrade,
    () => true,
    () => ({ validator: "1f2e3d4c", name: "Acme" }),
  );
  node.doubleSigned({ validator: "1f2e3d4c", name: "Acme" });
  const home = mkdtempSync(join(tmpdir(), "touchmark-series-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const paths = {
    ...homePaths(home),
    data: home,
    config: join(home, "config.toml"),
    diskUsage: join(home, "usage"),
  };
  const data = [6, 5, 4, 3, 2, 1].map((it) => ({ time: Date.now() - it * 3_600_000, bytes: 0, inodes: 0 }));
  writeFileSync(paths.diskUsage, JSON.stringify({ version: 1, volumes: { data } }));
  writeFileSync(paths.config, "");
  const config = readConfig({ path: paths.config, flags: {}, env: {} });
  const tls = { cert: readFileSync(issueCertificate(home).cert, "utf8"), key: "" };
  const log = new Log({ level: "silent", format: "json", write: () => undefined, now: Date.now });
  const host = new HostMonitor({ home: { paths, config, tls }, failure: undefined }, log);
  await host.disks.update();
  const files = new Metrics();
  const { transferred } = new FileTelemetry(files, () => undefined);
  transferred.inc({ kind: "sent" });
  files.counter("refusals_total", "Refused transactions", ["code"]).inc({ code: "INSUFFICIENT_FUNDS" });
  return (await node.toText()) + (await host.renderMetrics()) + (await files.toText());
}
