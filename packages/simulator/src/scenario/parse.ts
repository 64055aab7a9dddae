/** Parser for the scenario language, which docs/guide/scenarios.md defines. */
import {
  checkParams,
  defaultParams,
  type Params,
  VALIDATORS_MAX,
  WINDOW_FORMAT_MAX,
} from "@touchmark/consensus";
import { Duration } from "@touchmark/core";
import { PROPERTY_NAMES } from "../checker/property.ts";
import { PLANTED_FAULTS } from "../planted-faults/planted-faults.ts";
import { MICROS, MILLIS } from "../world/time.ts";
import type { PlannedSetChange } from "../world/world.ts";
import {
  type Expectation,
  type ExpectedFailure,
  type ExpectedNumber,
  type Scenario,
  type Step,
  TRAFFIC,
  type TrafficFilter,
  type TrafficRule,
  type ViolationName,
} from "./scenario.ts";
import { ScenarioError, Tokens } from "./tokens.ts";

const LINKS = 5 * MILLIS;
const EXECUTION = 100 * MICROS;
/** The default WAL sync time in nanoseconds. A negligible time keeps traces easy to follow. */
const DISK = 1;
const REPEATS_MAX = 100;
const VIOLATION_NAMES: readonly ViolationName[] = [...PROPERTY_NAMES, "halt", "expectation"];

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

class ScenarioParser {
  readonly scenario: Mutable<Omit<Scenario, "validators">> & { validators: number | undefined };
  private readonly params = new Map<string, bigint | number>();
  private readonly byzantine = new Set<number>();
  private readonly twins: number[] = [];
  private readonly setChanges: PlannedSetChange[] = [];
  private readonly expectedFailures: ExpectedFailure[] = [];
  private readonly steps: Step[] = [];
  /** The open `repeat` block. */
  private repeat: { readonly times: number; readonly from: number; readonly line: number } | undefined;

  constructor() {
    const { params, byzantine, twins, setChanges, expectedFailures, steps } = this;
    this.scenario = {
      validators: undefined,
      seed: 1,
      window: undefined,
      links: LINKS,
      execution: EXECUTION,
      disk: DISK,
      joiners: 0,
      params,
      byzantine,
      twins,
      setChanges,
      expectedFailures,
      steps,
    };
  }

  private maxHostNumber(tokens: Tokens): number {
    const { validators, joiners } = this.scenario;
    if (validators === undefined) throw tokens.error('the first statement must be "validators N"');
    return validators + joiners + this.twins.length - 1;
  }

  read(tokens: Tokens): void {
    if (this.parseSetting(tokens)) {
      if (this.steps.length > 0) throw tokens.error("cluster settings must come before the first step");
    } else if (tokens.accept("repeat")) this.beginRepeat(tokens);
    else if (tokens.accept("end")) this.endRepeat(tokens);
    else this.steps.push(this.step(tokens));
    tokens.end();
  }

  private step(tokens: Tokens): Step {
    const { line, text } = tokens;
    const maxHost = this.maxHostNumber(tokens);
    if (!tokens.accept("expect")) return { line, text, ...parseStep(tokens, maxHost) };
    const expectation = parseExpectation(tokens, maxHost);
    const within = tokens.accept("within") ? tokens.duration() : 0;
    return { line, text, kind: "expect", expectation, within };
  }

  /** Parses a cluster setting. Returns false if the statement is not one. */
  private parseSetting(tokens: Tokens): boolean {
    const { scenario } = this;
    if (tokens.accept("validators")) scenario.validators = tokens.number("a validator count", VALIDATORS_MAX);
    else if (tokens.accept("window")) scenario.window = tokens.number("a window size", WINDOW_FORMAT_MAX);
    else if (tokens.accept("seed")) scenario.seed = tokens.number("a seed");
    else if (tokens.accept("links")) scenario.links = tokens.duration();
    else if (tokens.accept("execution takes")) scenario.execution = tokens.duration();
    else if (tokens.accept("disk takes")) scenario.disk = tokens.duration();
    else if (tokens.accept("set")) {
      const { name, value } = parseParam(tokens);
      this.params.set(name, value);
    } else if (tokens.accept("byzantine")) {
      for (const it of tokens.numbers("a host number", this.maxHostNumber(tokens))) this.byzantine.add(it);
    } else if (tokens.accept("twin of"))
      this.twins.push(tokens.number("a validator index", this.maxHostNumber(tokens)));
    else if (tokens.accept("joins at height")) this.join(tokens);
    else if (tokens.accept("fails with")) this.expectedFailures.push(parseExpectedFailure(tokens));
    else return false;
    return true;
  }

  private join(tokens: Tokens): void {
    const { scenario } = this;
    const { validators } = scenario;
    if (validators === undefined) throw tokens.error('the first statement must be "validators N"');
    const joiner = validators + scenario.joiners;
    const height = tokens.number("a height");
    const leaver = tokens.accept("replacing") ? tokens.number("a host number", validators - 1) : undefined;
    scenario.joiners += 1;
    this.setChanges.push({ height, joiner, leaver, suspends: false });
  }

  private beginRepeat(tokens: Tokens): void {
    if (this.repeat !== undefined) throw tokens.error('"repeat" blocks cannot be nested');
    const times = tokens.number("a repeat count", REPEATS_MAX);
    tokens.expect("times");
    this.repeat = { times, from: this.steps.length, line: tokens.line };
  }

  private endRepeat(tokens: Tokens): void {
    if (this.repeat === undefined) throw tokens.error('"end" without "repeat"');
    const { times, from } = this.repeat;
    const once = this.steps.splice(from);
    for (let time = 0; time < times; time++) this.steps.push(...once);
    this.repeat = undefined;
  }

  end(): Scenario {
    const { scenario, repeat } = this;
    const { validators } = scenario;
    if (validators === undefined) throw new ScenarioError(1, 'missing "validators N" statement');
    if (repeat !== undefined) throw new ScenarioError(repeat.line, '"repeat" without "end"');
    return { ...scenario, validators };
  }
}

function parseExpectedFailure(tokens: Tokens): ExpectedFailure {
  const plantedFault = tokens.word("a planted fault name");
  if (!PLANTED_FAULTS.has(plantedFault)) throw tokens.error(`unknown planted fault "${plantedFault}"`);
  tokens.expect("by");
  const name = tokens.word("a violation name");
  const violation = VIOLATION_NAMES.find((it) => it === name);
  if (violation === undefined)
    throw tokens.error(`unknown violation "${name}", expected one of ${VIOLATION_NAMES.join(", ")}`);
  return { plantedFault, violation };
}

/** Syntax errors are returned, not thrown. */
export function parseScenario(text: string): Scenario | ScenarioError {
  const parser = new ScenarioParser();
  try {
    text.split("\n").forEach((line, i) => {
      const [code = ""] = line.split("#");
      for (const statement of code.split(",")) {
        const trimmed = statement.trim();
        if (trimmed !== "") parser.read(new Tokens(i + 1, trimmed));
      }
    });
    return parser.end();
  } catch (thrown) {
    if (thrown instanceof ScenarioError) return thrown;
    throw thrown;
  }
}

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

/** Parses any step except `expect`. */
function parseStep(tokens: Tokens, maxHost: number): BareStep {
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
  if (tokens.accept("slow execution")) {
    const factor = tokens.number("a slowdown factor", FACTOR_MAX);
    tokens.expect("times at");
    return { kind: "execution", hosts: tokens.numbers("a host number", maxHost), factor };
  }
  if (tokens.accept("clock of")) return parseClock(tokens, maxHost);
  return { kind: "traffic", rule: parseTraffic(tokens, maxHost) };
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
  return { kind: "submit", names, count, to, every, validFor };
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
    if (tokens.accept(action)) return { action, filter: parseFilter(tokens, maxHost) };
  }
  if (tokens.accept("delay")) {
    const filter = parseFilter(tokens, maxHost);
    tokens.expect("by");
    return { action: { delay: tokens.duration() }, filter };
  }
  for (const [name, action] of [
    ["disconnect", "drop"],
    ["reconnect", "pass"],
  ] as const) {
    if (tokens.accept(name)) return { action, filter: parseLinks(tokens, maxHost) };
  }
  throw tokens.error("unknown statement");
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
  while (!isAll && tokens.next !== undefined && TRAFFIC.includes(tokens.next))
    kinds.add(tokens.word("a message kind"));
  if (!isAll && kinds.size === 0)
    throw tokens.error(`unknown message kind "${tokens.next ?? ""}", expected one of ${TRAFFIC.join(", ")}`);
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
  while (tokens.next !== undefined && !AFTER_NAMES.includes(tokens.next))
    names.push(tokens.word("a transaction name"));
  for (const name of names) {
    if (!/^[A-Z]\w*$/.test(name))
      throw tokens.error(`transaction name "${name}" must start with a capital letter`);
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
  for (const label of ["no fork", "no view change", "no complaint"] as const) {
    if (tokens.accept(label)) return { of: label, at: parseAt(tokens, maxHost) };
  }
  for (const label of ["height", "final", "view", "epoch"] as const) {
    if (tokens.accept(label))
      return { of: label, expected: parseExpectedNumber(tokens, label), at: parseAt(tokens, maxHost) };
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

/** Parses the name of a consensus parameter and its value, which is a duration or a number. */
function parseParam(tokens: Tokens): { readonly name: string; readonly value: bigint | number } {
  const name = tokens.word("a parameter name");
  const known = new Map<string, unknown>(Object.entries(defaultParams(1)));
  if (!known.has(name)) throw tokens.error(`unknown parameter "${name}"`);
  const isDuration = typeof known.get(name) === "bigint";
  return { name, value: isDuration ? BigInt(tokens.duration()) : tokens.number("a parameter value") };
}

/** The default parameters with the scenario's overrides applied. */
export function paramsOf({ validators, window, params: overrides }: Scenario): Params {
  const defaults = defaultParams(validators);
  const durations = Object.entries(defaults).flatMap(([name, value]) => {
    const override = overrides.get(name);
    return typeof value === "bigint" && typeof override === "bigint"
      ? [[name, Duration.of(override)] as const]
      : [];
  });
  const numbers = [...overrides].filter(([, value]) => typeof value === "number");
  const params: Params = {
    ...defaults,
    ...Object.fromEntries(durations),
    ...Object.fromEntries(numbers),
    ...(window === undefined ? {} : { window }),
  };
  checkParams(params);
  return params;
}
