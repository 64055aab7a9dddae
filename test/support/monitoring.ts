/** Compares the dashboard and the alerts in `deploy` with what real processes export. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DAY } from "@touchmark/core";
import { activation, enact } from "@touchmark/engine/testing";
import { expect } from "vitest";
import { rareSeries } from "../../packages/operator/test/program/rare-series.ts";
import { Ledger } from "../../packages/state/test/support/ledger.ts";

export const DEPLOY = join(import.meta.dirname, "../../deploy");

/** Prometheus adds these labels to every series. */
const TARGET_LABELS = ["instance", "job"];
const METRIC_NAME = /touchmark_\w+/g;

/** Returns the output, and fails the test unless promtool succeeds. */
export function promtool(args: readonly string[], input = ""): string {
  const program = process.env["PROMTOOL"] ?? "promtool";
  const { status, stdout, stderr, error } = spawnSync(program, args, { input, encoding: "utf8" });
  expect(status, `promtool ${args.join(" ")}: ${error ?? stdout + stderr}`).toBe(0);
  return stdout + stderr;
}

interface Query {
  readonly expr: string;
  /** The legend or the summary, which can name labels of the result. */
  readonly legendFormat: string;
}

function panelQueries(): readonly Query[] {
  const { panels }: { panels: { targets?: Query[] }[] } = JSON.parse(
    readFileSync(join(DEPLOY, "grafana.json"), "utf8"),
  );
  return panels.flatMap((it) => it.targets ?? []);
}

/** With Grafana's variables replaced. */
export function dashboardQueries(): readonly string[] {
  return panelQueries().map(({ expr }) =>
    expr.replaceAll("$__rate_interval", "1m").replaceAll("$node", ".*"),
  );
}

function alertQueries(): readonly Query[] {
  const rules = readFileSync(join(DEPLOY, "alerts.yml"), "utf8").matchAll(
    /expr: (.*?)\n.*?summary: (.*?)\n/gs,
  );
  return [...rules].map(([, expr = "", legendFormat = ""]) => ({ expr, legendFormat }));
}

function groupsOf(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, group = ""]) => group);
}

function familyOf(name: string): string {
  return name.replace(/_(?:bucket|sum|count)$/, "");
}

/** The labels that a query selects, groups by or prints, and that no series of its metrics has. */
function missingLabels({ expr, legendFormat }: Query, series: string): readonly string[] {
  const labelsOf = (name: string) =>
    groupsOf(series, new RegExp(`^${name}\\{(.*)\\}`, "gm")).flatMap((it) => groupsOf(it, /(\w+)="/g));
  const selected = [...expr.matchAll(/(touchmark_\w+)\{(.*?)\}/g)].flatMap(([, name = "", matchers = ""]) =>
    groupsOf(matchers, /(\w+)(?:=~?|![=~])"/g).filter((it) => !labelsOf(name).includes(it)),
  );
  const grouped = groupsOf(expr, /\b(?:by|on|ignoring) \((.*?)\)/g).flatMap((it) => it.split(/, */));
  const printed = groupsOf(legendFormat, /\{\{ ?(?:\$labels\.)?(\w+) ?\}\}/g);
  const present = (expr.match(METRIC_NAME) ?? []).flatMap(labelsOf);
  return [...selected, ...[...grouped, ...printed].filter((it) => !present.includes(it))]
    .filter((it) => !TARGET_LABELS.includes(it))
    .map((it) => `${it} in ${expr}`);
}

/**
 * Every metric of a query must be in a real scrape, and every metric of a node must be on the dashboard. Labels
 * are compared with the real series, or with those of `rareSeries` if the processes have none.
 */
export async function expectMonitoringMatches(scrapes: {
  readonly nodes: readonly string[];
  readonly relayer: string;
}): Promise<void> {
  const { nodes, relayer } = scrapes;
  for (const scrape of [...nodes, relayer]) promtool(["check", "metrics"], scrape);
  const declaredIn = (text: string) => groupsOf(text, /^# TYPE (\S+) /gm);
  const usedIn = (list: readonly Query[]) =>
    list.flatMap((it) => it.expr.match(METRIC_NAME) ?? []).map(familyOf);
  const [real, queries] = [[...nodes, relayer].join(""), [...panelQueries(), ...alertQueries()]];
  const [declared, shown] = [declaredIn(real), usedIn(panelQueries())];
  expect
    .soft(
      usedIn(queries).filter((it) => !declared.includes(it)),
      "not exported",
    )
    .toEqual([]);
  expect
    .soft(
      declaredIn(nodes.join("")).filter((it) => !shown.includes(it)),
      "not on the dashboard",
    )
    .toEqual([]);
  const ledger = new Ledger();
  enact(ledger, activation(ledger, 8n * DAY));
  const series = real + (await rareSeries(ledger.view));
  expect
    .soft(
      queries.flatMap((it) => missingLabels(it, series)),
      "unknown labels",
    )
    .toEqual([]);
}
