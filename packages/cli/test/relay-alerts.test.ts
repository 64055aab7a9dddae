import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RelayMetrics } from "../src/channels/relay-metrics.ts";

test("alerts refer only to metrics that the relayer exports", () => {
  const alerts = readFileSync(join(import.meta.dirname, "../../../deploy/alerts.yml"), "utf8");
  const used = alerts.match(/touchmark_relay_\w+/g) ?? [];
  const exported = new RelayMetrics("supply").render();
  expect(used).not.toEqual([]);
  expect(used.filter((name) => !exported.includes(`# TYPE ${name} `))).toEqual([]);
});
