/** Parses the steps of a scenario. */
import { SECONDS } from "../world/time.ts";
import type { SenderKind } from "../world/transactions.ts";
import {
  CHECKPOINT_STAGES,
  type Expectation,
  type ExpectedNumber,
  STAGES,
  type Step,
  TRAFFIC,
  type TrafficFilter,
  type TrafficRule,
} from "./scenario.ts";
import type { Tokens } from "./tokens.ts";

/** A step without its source location. */
type BareStep = Step extends infer One ? (One extends Step ? Omit<One, "line" | "text"> : never) : never;

const MATCH_ALL: TrafficFilter = {
  kinds: undefined,
  from: undefined,
  to: undefined,
  height: undefined,
  view: undefined,
};
const COUNT_MAX = 10_000;
const FACTOR_MAX = 1_000_000;

const BYTES = 200;
const PERCENT = 100;
const WAIT = 5 * SECONDS;

export function parseStep(tokens: Tokens, maxHost: number): Step {
  const step = tokens.accept("expect") ? parseExpect(tokens, maxHost) : parseAction(tokens, maxHost);
  tokens.end();
  return { line: tokens.line, text: tokens.text, ...step };
}

function parseExpect(tokens: Tokens, maxHost: number): BareStep {
  if (tokens.accept("recovery")) {
    const heights = tokens.accept("with") ? tokens.number("a number of heights", COUNT_MAX) : undefined;
    if (heights !== undefined) tokens.expect("more heights");
    const idleFor = tokens.accept("then idle for") ? tokens.duration() : 0;
    return { kind: "recovery", heights: heights ?? 1, idleFor };
  }
  const expectation = parseExpectation(tokens, maxHost);
  return { kind: "expect", expectation, within: tokens.accept("within") ? tokens.duration() : 0 };
}

function parseWait(tokens: Tokens, maxHost: number): BareStep {
  const filter = parseFilter(tokens, maxHost);
  const stage = STAGES.find((it) => tokens.accept(`is ${it}`));
  if (stage === undefined) throw tokens.error('expected "is signed", "is sent" or "is received"');
  return { kind: "wait", filter, stage, within: tokens.accept("within") ? tokens.duration() : WAIT };
}

function parseCheckpointWait(tokens: Tokens, maxHost: number): BareStep {
  const hosts = parseAt(tokens, maxHost);
  const stage = CHECKPOINT_STAGES.find((it) => tokens.accept(`is ${it}`));
  if (stage === undefined) throw tokens.error(`expected "is" and one of ${CHECKPOINT_STAGES.join(", ")}`);
  return {
    kind: "waitForCheckpoint",
    hosts,
    stage,
    within: tokens.accept("within") ? tokens.duration() : WAIT,
  };
}

function parseDiskWait(tokens: Tokens, maxHost: number): BareStep {
  const host = tokens.number("a host number", maxHost);
  tokens.expect("is synced");
  return { kind: "waitForDisk", host };
}

function parseAction(tokens: Tokens, maxHost: number): BareStep {
  if (tokens.hasNumber) return parseHostAction(tokens, maxHost);
  if (tokens.accept("run")) return { kind: "run", length: tokens.duration() };
  if (tokens.accept("submit")) return parseSubmit(tokens, maxHost);
  if (tokens.accept("heal")) return { kind: "heal" };
  if (tokens.accept("release")) {
    return { kind: "release", filter: tokens.next === undefined ? undefined : parseFilter(tokens, maxHost) };
  }
  for (const kind of ["crash", "restart"] as const) {
    if (tokens.accept(kind)) return { kind, hosts: tokens.numbers("a host number", maxHost) };
  }

  if (tokens.accept("wait until checkpoint")) return parseCheckpointWait(tokens, maxHost);
  if (tokens.accept("wait until disk at")) return parseDiskWait(tokens, maxHost);
  if (tokens.accept("wait until")) return parseWait(tokens, maxHost);

  if (tokens.accept("slow")) return parseSlowdown(tokens, maxHost);
  if (tokens.accept("wipe")) return parseWipe(tokens, maxHost);
  if (tokens.accept("clock of")) return parseClock(tokens, maxHost);
  return { kind: "traffic", rule: parseTraffic(tokens, maxHost) };
}

function parseWipe(tokens: Tokens, maxHost: number): BareStep {
  const host = tokens.number("a host number", maxHost);
  const keptRecords = tokens.accept("keeping") ? tokens.number("a record count") : 0;
  return { kind: "wipe", host, keptRecords };
}

function parseSlowdownKind(tokens: Tokens): "slowDisk" | "slowHost" | "slowExecution" {
  if (tokens.accept("disk")) return "slowDisk";
  if (tokens.accept("host")) return "slowHost";
  tokens.expect("execution");
  return "slowExecution";
}

function parseSlowdown(tokens: Tokens, maxHost: number): BareStep {
  const kind = parseSlowdownKind(tokens);
  const factor = tokens.number("a slowdown factor", FACTOR_MAX);
  tokens.expect("times at");
  return { kind, hosts: tokens.numbers("a host number", maxHost), factor };
}

/** Parses a statement that starts with a host number. */
function parseHostAction(tokens: Tokens, maxHost: number): BareStep {
  const host = tokens.number("a host number", maxHost);
  if (tokens.accept("declares ready to")) {
    return { kind: "ready", host, to: tokens.numbers("a host number", maxHost) };
  }
  tokens.expect("proposes in view");
  const view = tokens.number("a view");
  tokens.expect("the cut of height");
  const height = tokens.number("a height");
  tokens.expect("of view");
  const ofView = tokens.number("a view");
  tokens.expect("to");
  return { kind: "propose", host, view, height, ofView, to: tokens.numbers("a host number", maxHost) };
}

function parseSubmit(tokens: Tokens, maxHost: number): BareStep {
  const count = tokens.hasNumber ? tokens.number("a transaction count", COUNT_MAX) : 1;
  const names = parseNames(tokens);
  tokens.expect("to");
  const to = tokens.numbers("a host number", maxHost);
  const every = tokens.accept("every") ? tokens.duration() : 0;
  const validFor = tokens.accept("valid") ? tokens.duration() : undefined;
  const bytes = tokens.accept("size") ? tokens.number("a size in bytes") : BYTES;
  const sender = parseSender(tokens);
  const isInvalid = tokens.accept("with a bad signature");
  return { kind: "submit", names, count, to, every, validFor, bytes, sender, isInvalid };
}

function parseSender(tokens: Tokens): SenderKind {
  if (tokens.accept("from an unknown sender")) return "unknown";
  return tokens.accept("from a late sender") ? "known later" : "known";
}

function parseClock(tokens: Tokens, maxHost: number): BareStep {
  const host = tokens.number("a host number", maxHost);
  const isForward = tokens.accept("forward");
  if (!isForward) tokens.expect("back");
  const by = tokens.duration();
  return { kind: "clock", host, by: isForward ? by : -by };
}

function parseTraffic(tokens: Tokens, maxHost: number): TrafficRule {
  for (const action of ["drop", "pass", "hold"] as const) {
    if (tokens.accept(action)) {
      return { action, share: parseShare(tokens), filter: parseFilter(tokens, maxHost) };
    }
  }
  if (tokens.accept("delay")) {
    const share = parseShare(tokens);
    const filter = parseFilter(tokens, maxHost);
    tokens.expect("by");
    return { action: { delay: tokens.duration() }, share, filter };
  }
  for (const [name, action] of [
    ["disconnect", "drop"],
    ["reconnect", "pass"],
  ] as const) {
    if (tokens.accept(name)) return { action, share: 1, filter: parseLinks(tokens, maxHost) };
  }
  throw tokens.error("unknown statement");
}

function parseShare(tokens: Tokens): number {
  if (!tokens.hasNumber) return 1;
  const percent = tokens.number("a percentage", PERCENT);
  tokens.expect("% of");
  return percent / PERCENT;
}

/** Parses `HOSTS -> HOSTS`, which matches one direction only. */
function parseLinks(tokens: Tokens, maxHost: number): TrafficFilter {
  const from = new Set(tokens.numbers("a host number", maxHost));
  tokens.expect("->");
  const to = new Set(tokens.numbers("a host number", maxHost));
  return { ...MATCH_ALL, from, to };
}

function parseFilter(tokens: Tokens, maxHost: number): TrafficFilter {
  const kinds = new Set<string>();
  const isAll = tokens.accept("everything");
  while (
    !isAll &&
    tokens.next !== undefined &&
    TRAFFIC.includes(tokens.next.replace(/^custom:.+/, "custom"))
  ) {
    kinds.add(tokens.word("a message kind"));
  }
  if (!isAll && kinds.size === 0) {
    throw tokens.error(`unknown message kind "${tokens.next ?? ""}", expected one of ${TRAFFIC.join(", ")}`);
  }

  const height = tokens.accept("of height") ? tokens.number("a height") : undefined;
  const view = tokens.accept("of view") ? tokens.number("a view") : undefined;
  const from = tokens.accept("from") ? new Set(tokens.numbers("a host number", maxHost)) : undefined;
  const to = tokens.accept("to") ? new Set(tokens.numbers("a host number", maxHost)) : undefined;
  return { kinds: isAll ? undefined : kinds, from, to, height, view };
}

/** Keywords that end a list of transaction names. */
const AFTER_NAMES: readonly string[] = ["at", "within", "to", "every", "valid"];

function parseNames(tokens: Tokens): readonly string[] {
  const names = [tokens.word("a transaction name")];
  while (tokens.next !== undefined && !AFTER_NAMES.includes(tokens.next)) {
    names.push(tokens.word("a transaction name"));
  }
  for (const name of names) {
    if (!/^[A-Z]\w*$/.test(name)) {
      throw tokens.error(`transaction name "${name}" must start with a capital letter`);
    }
  }
  return names;
}

function parseExpectedNumber(tokens: Tokens, label: string): ExpectedNumber {
  return { number: tokens.number(label), orMore: tokens.accept("or more") };
}

function parseAt(tokens: Tokens, maxHost: number): readonly number[] | undefined {
  return tokens.accept("at") ? tokens.numbers("a host number", maxHost) : undefined;
}

/** Parses the text between `expect` and `within`. */
function parseExpectation(tokens: Tokens, maxHost: number): Expectation {
  for (const label of ["no fork", "no view change", "no complaint", "recoverable"] as const) {
    if (tokens.accept(label)) return { of: label, at: parseAt(tokens, maxHost) };
  }
  for (const label of ["height", "final", "view", "epoch"] as const) {
    if (tokens.accept(label)) {
      return { of: label, expected: parseExpectedNumber(tokens, label), at: parseAt(tokens, maxHost) };
    }
  }
  for (const label of ["delivered", "undelivered", "order"] as const) {
    if (tokens.accept(label)) return { of: label, names: parseNames(tokens), at: parseAt(tokens, maxHost) };
  }
  tokens.expect("evidence against");
  return {
    of: "evidence",
    against: tokens.number("a validator index", maxHost),
    at: parseAt(tokens, maxHost),
  };
}
