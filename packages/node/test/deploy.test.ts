import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { runNode } from "../src/app/program.ts";
import { NodeMetrics } from "../src/telemetry/node-metrics.ts";
import { startNode } from "./api/node.ts";

const DIRECTORY = join(import.meta.dirname, "../../../deploy");
const fileOf = (name: string) => readFileSync(join(DIRECTORY, name), "utf8");

/** By name, as a node tells them: the loop's and the API's. */
async function metricsOfNode(): Promise<ReadonlySet<string>> {
  const { operatorUrl } = await startNode();
  const ofApi = await (await fetch(`${operatorUrl}/metrics`)).text();
  const text = new NodeMetrics().toText() + ofApi;
  return new Set([...text.matchAll(/^# TYPE (\S+) /gm)].map(([, name = ""]) => name));
}

test("N-103 the dashboard asks for metrics that there are, and leaves none out", async () => {
  const there = await metricsOfNode();
  const asked = [...fileOf("grafana.json").matchAll(/touchmark_[a-z0-9_]+/g)].map(([name]) =>
    name.replace(/_(?:bucket|sum|count)$/, ""),
  );
  expect(asked.filter((name) => !there.has(name))).toEqual([]);
  expect([...there].filter((name) => !asked.includes(name))).toEqual([]);
});

test("N-103 alerts are of metrics that there are", async () => {
  const there = await metricsOfNode();
  const asked = [...fileOf("alerts.yml").matchAll(/touchmark_[a-z0-9_]+/g)].map(([name]) => name);
  expect(asked.length).toBeGreaterThan(0);
  expect(asked.filter((name) => !there.has(name))).toEqual([]);
});

test("N-103 a node may ask the kernel for its addresses, or it ends as soon as it listens on all", () => {
  expect(fileOf("touchmark.service")).toMatch(/^RestrictAddressFamilies=.*\bAF_NETLINK\b/m);
});

test("N-103 each unit starts the program with a command and flags that it has", async () => {
  const units = readdirSync(DIRECTORY).filter((name) => name.endsWith(".service"));
  expect(units).toHaveLength(2);
  for (const unit of units) {
    const line = must(/^ExecStart=(.*)$/m.exec(fileOf(unit))?.[1], "what is started");
    const [program, main, ...args] = line.split(" ");
    expect([program, main]).toEqual(["/usr/bin/env", "touchmark-node"]);
    const io = { env: {}, out: () => undefined, err: () => undefined, onSignal: () => undefined };
    expect(await runNode([...args, "--help"], io)).toBe(0);
    expect(await runNode([...args, "--hepl"], io)).toBe(2);
  }
});
