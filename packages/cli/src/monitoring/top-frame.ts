/** Lays out one picture of `touchmark chain top`. All text passes through `printable`, because others choose it. */
import {
  type ActivityInterval,
  membershipOf,
  type Overview,
  type OverviewValidator,
  scheduleToText,
  viewChangeCause,
  votingSummary,
  votingText,
} from "@touchmark/api";
import { bytesToHex, equalBytes } from "@touchmark/core";
import { printable } from "../terminal/output.ts";
import type { CheckResult } from "./doctor.ts";
import type { Reading } from "./local-node.ts";
import { clockOffsetText, count, duration, NANOS_PER_MS } from "./units.ts";

export type Style = "bold" | "dim" | "red" | "yellow" | "green" | "cyan";
type Span = string | readonly [text: string, style: Style];
type Line = readonly Span[];

export interface TopState {
  readonly reading: Reading | undefined;
  /** Why the reading is out of date, if it is. */
  readonly failure: string | undefined;
  /** The doctor's latest results. Undefined for a remote node, and until the first run ends. */
  readonly checks: readonly CheckResult[] | undefined;
}

export interface Canvas {
  readonly columns: number;
  /** Undefined if the picture is printed once, and may have any length. */
  readonly rows: number | undefined;
  paint(style: Style, text: string): string;
}

const NANOS_PER_SECOND = 1e9;
const KEY_DIGITS = 8;
/** `--json` has all that the node remembers. */
const VIEW_CHANGES_SHOWN = 3;
const LABEL_WIDTH = 12;
const VALUE_WIDTH = 32;
const BARS = "▁▂▃▄▅▆▇█";
/** Offsets from this size affect timestamps (S-7). */
const CLOCK_WARNING_MS = 50;
const COLUMNS = [
  ["KEY", 10],
  ["MEMBERSHIP", 11],
  ["VOTING", 8],
  ["LINK", 8],
  ["LAG", 6],
  ["CLOCK", 10],
  ["PING", 9],
  ["VERSION", 16],
] as const;
const SUMMARY_STYLES = { healthy: "green", unknown: "yellow", degraded: "yellow", stopped: "red" } as const;
const VOTING_STYLES = { VOTING: "green", NOT_VOTING: "red", UNKNOWN: "yellow" } as const;

/** The latest values that fit, scaled to the largest of them. */
function chart(values: readonly number[], columns: number): Span {
  const width = columns - LABEL_WIDTH - VALUE_WIDTH;
  const shown = width > 0 ? values.slice(-width) : [];
  const max = Math.max(...shown);
  const bars = shown.map((it) => (it > 0 ? BARS[Math.ceil((it / max) * BARS.length) - 1] : " "));
  return [bars.join(""), "cyan"];
}

function field(label: string, ...value: Line): Line {
  return [[label.padEnd(LABEL_WIDTH), "dim"], ...value];
}

function activityLines({ activity }: Overview, columns: number): readonly Line[] {
  // The last interval is still in progress.
  const items = activity.items.slice(0, -1);
  const latest = items.at(-1);
  if (latest === undefined) return [field("Throughput", "measuring"), field("Finality", "measuring")];

  const perSecond = (value: number) => count((value * NANOS_PER_SECOND) / Math.max(1, Number(activity.step)));
  const { transactions, blocks, latency } = latest;
  const rates = `${perSecond(transactions)} tx/s, ${perSecond(blocks)} blocks/s`;
  const times = latency ? `${duration(latency.mean)} mean, ${duration(latency.max)} max` : "no transactions";
  const history = (value: (it: ActivityInterval) => number) => chart(items.map(value), columns);
  return [
    field(
      "Throughput",
      rates.padEnd(VALUE_WIDTH),
      history((it) => it.transactions),
    ),
    field(
      "Finality",
      times.padEnd(VALUE_WIDTH),
      history((it) => Number(it.latency?.mean ?? 0)),
    ),
  ];
}

function keyText(key: Uint8Array): string {
  return bytesToHex(key).slice(0, KEY_DIGITS);
}

function viewChangeLines({ viewChanges = [], time }: Overview): readonly Line[] {
  return viewChanges.slice(0, VIEW_CHANGES_SHOWN).map((it) => {
    const { name, key } = it.previousLeader;
    const text = `${duration(time - it.time)} ago, replaced ${name ?? keyText(key)}. ${viewChangeCause(it)}`;
    return field("View change", text);
  });
}

function votingLines(overview: Overview): readonly Line[] {
  const summary = votingSummary(overview);
  return summary === undefined ? [] : [field("Voting", [summary.text, SUMMARY_STYLES[summary.level]])];
}

function chainLines(overview: Overview, columns: number): readonly Line[] {
  const { status, time, networkHeight, consensus, mempool, ledger, validators } = overview;
  const age = status.horizon === undefined ? "" : `, ${duration(time - status.horizon)} ago`;
  const behind = (networkHeight ?? 0) - status.finalHeight;
  const lag = behind > 0 ? `, ${count(behind)} behind` : "";
  const leader = consensus && validators.find((it) => equalBytes(it.key, consensus.leader));
  const view = consensus
    ? `, view ${consensus.view}, leader ${leader?.name ?? keyText(consensus.leader)}`
    : "";
  const scheduled = ledger.scheduled === undefined ? "" : `, ${scheduleToText(ledger.scheduled)}`;
  const role = status.isValidator ? "validator" : "follower";
  const peers = `${status.peers} peer${status.peers === 1 ? "" : "s"}`;

  return [
    field("Height", [count(status.finalHeight), "bold"], age, [lag, "yellow"]),
    ...activityLines(overview, columns),
    field("Consensus", `epoch ${status.epoch}${view}`),
    ...votingLines(overview),
    ...viewChangeLines(overview),
    field("Mempool", `${count(mempool)} transaction${mempool === 1 ? "" : "s"}`),
    field("Node", `${role}, ${peers}, release ${status.version}, ledger version ${ledger.active}`, [
      scheduled,
      "yellow",
    ]),
  ];
}

function healthCells({ key, health, isInSet }: OverviewValidator, { status }: Overview): Line {
  if (health === undefined) return [];
  const { isConnected, ping, release, supported } = health;
  const version = release === undefined ? "-" : `${release} (${supported})`;
  if (equalBytes(key, status.key)) return [["self", "green"], "-", "-", "-", version];
  // A follower need not be connected to every validator, and only validators in the set answer pings.
  if (!isConnected) return [status.isValidator ? ["down", "red"] : "none"];
  if (ping === undefined) return [isInSet ? ["silent", "yellow"] : ["up", "green"], "-", "-", "-", version];

  const { clockOffset, roundTrip, blocksBehind } = ping;
  const offset = clockOffsetText(clockOffset);
  const isSkewed = Math.abs(clockOffset) - Number(roundTrip) / 2 > CLOCK_WARNING_MS * NANOS_PER_MS;
  const lag = blocksBehind === undefined ? "-" : count(blocksBehind);
  return [
    health.absence === "silent" ? ["silent", "yellow"] : ["up", "green"],
    lag,
    isSkewed ? [offset, "yellow"] : offset,
    duration(roundTrip),
    version,
  ];
}

function partsOf(span: Span): readonly [text: string, style?: Style] {
  return typeof span === "string" ? [span] : span;
}

/** The name comes last, so that its width cannot shift a column. */
function validatorLine(validator: OverviewValidator, overview: Overview): Line {
  const { key, name = "", status, voting } = validator;
  const isLeader = overview.consensus !== undefined && equalBytes(key, overview.consensus.leader);
  const membership = membershipOf(status).toLowerCase();
  const inactiveColour = status === "SUSPENDED" ? "red" : "yellow";
  const cells: Line = [
    `${keyText(key)}${isLeader ? "*" : ""}`,
    status === "ACTIVE" ? membership : [membership, inactiveColour],
    voting === undefined ? "-" : [votingText(voting), VOTING_STYLES[voting]],
    ...healthCells(validator, overview),
  ];
  const padded = COLUMNS.map(([, width], at): Span => {
    const [text, style] = partsOf(cells[at] ?? "-");
    const cell = text.slice(0, width - 1).padEnd(width);
    return style === undefined ? cell : [cell, style];
  });
  return [...padded, name];
}

function warningLines({ reading, checks }: TopState): readonly Line[] {
  const { halted, stalled, clockFault } = reading?.overview.status ?? {};
  // The doctor reports these as well.
  if (checks === undefined) {
    return [halted && `Halted: ${halted}`, stalled && `Stalled: ${stalled}`, clockFault].flatMap(
      (it): Line[] => (it ? [[[it, "red"]]] : []),
    );
  }
  return (["critical", "warning", "unknown"] as const).flatMap((severity) =>
    [
      ...Map.groupBy(
        checks.filter((it) => it.status === severity),
        (it) => it.message,
      ),
    ].map(
      ([message, all]): Line => [
        [`${severity.toUpperCase()} `, severity === "critical" ? "red" : "yellow"],
        `${all.map((it) => it.check).join(", ")}: ${message}`,
      ],
    ),
  );
}

/** Replaces the lines that do not fit with their number. */
function limited(lines: readonly Line[], rows: number): readonly Line[] {
  if (lines.length <= rows) return lines;
  const shown = lines.slice(0, Math.max(0, rows - 1));
  return [...shown, [[`and ${lines.length - shown.length} more`, "dim"]]];
}

function footerOf({ reading, checks }: TopState, hasWarnings: boolean, isLive: boolean): readonly Line[] {
  const lacksHealth = reading?.overview.validators.every((it) => it.health === undefined) === true;
  const lacksVoting = reading?.overview.validators.every((it) => it.voting === undefined) === true;
  const doctor = `touchmark node doctor${reading === undefined ? "" : ` --home ${reading.source}`}`;
  const hints = [
    isLive && "q quits.",
    reading !== undefined && "* marks the leader.",
    lacksHealth && lacksVoting && "A validator's operator sees VOTING with --as.",
    lacksHealth && "For all columns, pass --api-key-file.",
    checks !== undefined && !hasWarnings && "All checks pass.",
  ];
  const lines = [hints.filter(Boolean).join(" ")];

  if (checks !== undefined && hasWarnings) {
    lines.push(
      `To check the reporting node: ${doctor}`,
      "To check another validator, run the doctor on its node.",
    );
  }
  return lines.map((text): Line => [[text, "dim"]]);
}

function render(line: Line, { columns, rows, paint }: Canvas): string {
  let left = rows === undefined ? Number.POSITIVE_INFINITY : columns;
  const texts = line.map(partsOf).map(([text, style]) => {
    const characters = [...printable(text)].slice(0, left);
    left -= characters.length;
    return style === undefined || characters.length === 0
      ? characters.join("")
      : paint(style, characters.join(""));
  });
  return texts.join("").trimEnd();
}

/** The lines above the rows of the validator table. */
function headOf({ reading, failure, checks }: TopState, columns: number): readonly Line[] {
  const disk = checks?.find((it) => it.check === "disk");
  const failureLine: Line = [[failure ?? "", "red"]];
  const diskLines = disk ? [field("Disk", disk.message)] : [];
  if (!reading) return [[], failureLine, ...diskLines, [], []];

  const titles = COLUMNS.map(([title, width]) => title.padEnd(width)).join("");
  return [
    [
      [reading.overview.status.chainId, "bold"],
      [`  as reported by ${reading.source}`, "dim"],
    ],
    failureLine,
    ...chainLines(reading.overview, columns),
    ...diskLines,
    [],
    [[`${titles}OPERATOR`, "bold"]],
  ];
}

export function frameOf(state: TopState, canvas: Canvas): readonly string[] {
  const { reading } = state;
  const { columns, rows = Number.POSITIVE_INFINITY } = canvas;
  const head = headOf(state, columns);
  const table = reading?.overview.validators.map((it) => validatorLine(it, reading.overview)) ?? [];
  const warnings = warningLines(state);
  const tail: readonly Line[] = [[], ...footerOf(state, warnings.length > 0, canvas.rows !== undefined)];

  const free = rows - head.length - tail.length - Math.sign(warnings.length);
  // Warnings get at least half of the rows that remain.
  const shown = limited(warnings, Math.max(1, Math.floor(free / 2), free - table.length));
  const body = [
    ...limited(table, Math.max(1, free - shown.length)),
    ...(shown.length > 0 ? [[], ...shown] : []),
  ];

  return [...head, ...body, ...tail].slice(0, rows).map((it) => render(it, canvas));
}
