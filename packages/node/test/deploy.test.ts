import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { NodeMetrics } from "../src/telemetry/node-metrics.ts";
import { startNode } from "./api/node.ts";
import { run } from "./config/run.ts";

const DIRECTORY = join(import.meta.dirname, "../../../deploy");
const fileOf = (name: string) => readFileSync(join(DIRECTORY, name), "utf8");

/** The names of all metrics of the consensus and API threads. */
async function metricsOfNode(): Promise<ReadonlySet<string>> {
  const { metricsUrl } = await startNode();
  const apiText = await (await fetch(`${metricsUrl}/metrics`)).text();
  const text = (await new NodeMetrics().toText()) + apiText;
  return new Set([...text.matchAll(/^# TYPE (\S+) /gm)].map(([, name = ""]) => name));
}

test("the dashboard uses exactly the metrics that a node exports", async () => {
  const exported = await metricsOfNode();
  const used = [...fileOf("grafana.json").matchAll(/touchmark_[a-z0-9_]+/g)].map(([name]) =>
    name.replace(/_(?:bucket|sum|count)$/, ""),
  );
  expect(used.filter((name) => !exported.has(name))).toEqual([]);
  expect([...exported].filter((name) => !used.includes(name))).toEqual([]);
});

test("alerts refer only to existing metrics", async () => {
  const exported = await metricsOfNode();
  // The CLI's tests check the relayer's metrics.
  const used = [...fileOf("alerts.yml").matchAll(/touchmark_(?!relay_)[a-z0-9_]+/g)].map(([name]) => name);
  expect(used.length).toBeGreaterThan(0);
  expect(used.filter((name) => !exported.has(name))).toEqual([]);
});

test("the node unit allows AF_NETLINK, which listening on all interfaces needs", () => {
  expect(fileOf("touchmark.service")).toMatch(/^RestrictAddressFamilies=.*\bAF_NETLINK\b/m);
});

test("each unit runs touchmark-node with a valid command and flags", async () => {
  const units = readdirSync(DIRECTORY).filter((name) => name.endsWith(".service"));
  expect(units).toHaveLength(2);
  for (const unit of units) {
    const line = must(/^ExecStart=(.*)$/m.exec(fileOf(unit))?.[1], "an ExecStart line");
    const [program, main, ...args] = line.split(" ");
    expect([program, main]).toEqual(["/usr/bin/env", "touchmark-node"]);
    expect((await run(...args, "--help")).code).toBe(0);
    // Only the first unknown option is reported, so this also shows that the unit's own flags are valid.
    const { code, err } = await run(...args, "--hepl");
    expect([code, err]).toEqual([2, expect.stringContaining("unknown option '--hepl'")]);
  }
});
