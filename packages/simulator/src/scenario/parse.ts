/** Parser for the scenario language, which docs/guide/scenarios.md defines. */
import {
  checkParams,
  DEFAULT_SETTINGS,
  defaultParams,
  epochParams,
  type Params,
  RULES,
  VALIDATORS_MAX,
  WINDOW_FORMAT_MAX,
} from "@touchmark/consensus";
import { AssertionFailed, Duration } from "@touchmark/core";
import { ADVERSARIES, TWINS } from "../adversaries/registry.ts";
import { PROPERTY_NAMES } from "../checker/property.ts";
import { PLANTED_FAULTS } from "../planted-faults/planted-faults.ts";
import type { HostTraits } from "../world/host.ts";
import type { SettingsChange } from "../world/model-state.ts";
import { MICROS, MILLIS } from "../world/time.ts";
import type { PlannedSetChange } from "../world/world.ts";
import { parseStep } from "./parse-step.ts";
import type { ExpectedFailure, Range, Scenario, Step, ViolationName } from "./scenario.ts";
import { ScenarioError, Tokens } from "./tokens.ts";

const LINKS: Range = { min: 5 * MILLIS, max: 5 * MILLIS };
const EXECUTION: Range = { min: 100 * MICROS, max: 100 * MICROS };
/** The default time of a WAL sync or a verification. A negligible time keeps traces easy to follow. */
const INSTANT: Range = { min: 1, max: 1 };
const REPEATS_MAX = 100;
const VIOLATION_NAMES: readonly ViolationName[] = [...PROPERTY_NAMES, "halt", "expectation"];

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

class ScenarioParser {
  readonly scenario: Mutable<Omit<Scenario, "validators">> & { validators: number | undefined };
  private readonly params = new Map<string, bigint | number>();
  private readonly byzantine = new Map<number, string | undefined>();
  private readonly speculation = new Map<number, HostTraits["speculation"]>();
  private readonly twins: number[] = [];
  private readonly setChanges: PlannedSetChange[] = [];
  private readonly expectedFailures: ExpectedFailure[] = [];
  private readonly steps: Step[] = [];
  /** The open `repeat` block. */
  private repeat: { readonly times: number; readonly from: number; readonly line: number } | undefined;

  constructor() {
    const { params, byzantine, speculation, twins, setChanges, expectedFailures, steps } = this;
    this.scenario = {
      validators: undefined,
      seed: 1,
      window: undefined,
      links: LINKS,
      execution: EXECUTION,
      disk: INSTANT,
      verification: INSTANT,
      jitter: 0,
      clockOffsetMax: 0,
      reorders: false,
      duplicates: false,
      encodes: false,
      joiners: 0,
      params,
      byzantine,
      speculation,
      twins,
      setChanges,
      settingsChanges: [],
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
    if (this.steps.at(-1)?.kind === "recovery") {
      throw tokens.error('"expect recovery" must be the last statement');
    }
    if (this.parseSetting(tokens) || this.parseTiming(tokens) || this.parseMembership(tokens)) {
      if (this.steps.length > 0) throw tokens.error("cluster settings must come before the first step");
    } else if (tokens.accept("repeat")) this.beginRepeat(tokens);
    else if (tokens.accept("end")) this.endRepeat(tokens);
    else this.steps.push(parseStep(tokens, this.maxHostNumber(tokens)));
    tokens.end();
  }

  /** This method and the next two return false if the statement is not one of their settings. */
  private parseSetting(tokens: Tokens): boolean {
    const { scenario } = this;
    if (tokens.accept("validators")) {
      scenario.validators = tokens.number("a validator count", VALIDATORS_MAX);
      if (scenario.validators === 0) throw tokens.error("a cluster needs at least one validator");
    } else if (tokens.accept("window")) {
      scenario.window = tokens.number("a window size", WINDOW_FORMAT_MAX);
    } else if (tokens.accept("seed")) {
      scenario.seed = tokens.number("a seed", Number.MAX_SAFE_INTEGER);
    } else if (tokens.accept("reorder messages")) {
      scenario.reorders = true;
    } else if (tokens.accept("duplicate messages")) {
      scenario.duplicates = true;
    } else if (tokens.accept("encode messages")) {
      scenario.encodes = true;
    } else if (tokens.accept("set")) {
      const { name, value } = parseParam(tokens);
      this.params.set(name, value);
    } else if (tokens.accept("change")) {
      scenario.settingsChanges = [...scenario.settingsChanges, parseSettingsChange(tokens)];
    } else if (tokens.accept("fails with")) {
      this.expectedFailures.push(parseExpectedFailure(tokens));
    } else {
      return false;
    }
    return true;
  }

  private parseTiming(tokens: Tokens): boolean {
    const { scenario } = this;
    if (tokens.accept("links")) {
      scenario.links = tokens.range();
    } else if (tokens.accept("jitter")) {
      scenario.jitter = tokens.duration();
    } else if (tokens.accept("execution takes")) {
      scenario.execution = tokens.range();
    } else if (tokens.accept("disk takes")) {
      scenario.disk = tokens.range();
    } else if (tokens.accept("verification takes")) {
      scenario.verification = tokens.range();
    } else if (tokens.accept("no speculation")) {
      this.setSpeculation(tokens, "off");
    } else if (tokens.accept("speculation is late by")) {
      this.setSpeculation(tokens, { delayMax: tokens.duration() });
    } else if (tokens.accept("clocks are off by")) {
      scenario.clockOffsetMax = tokens.duration();
    } else {
      return false;
    }
    return true;
  }

  private setSpeculation(tokens: Tokens, speculation: HostTraits["speculation"]): void {
    tokens.expect("at");
    for (const host of tokens.numbers("a host number", this.maxHostNumber(tokens))) {
      this.speculation.set(host, speculation);
    }
  }

  private parseMembership(tokens: Tokens): boolean {
    const host = () => tokens.number("a host number", this.maxHostNumber(tokens));
    const change = { joiner: undefined, leaver: undefined, suspends: false };
    if (tokens.accept("byzantine")) {
      const hosts = tokens.numbers("a host number", this.maxHostNumber(tokens));
      const adversary = tokens.accept("running") ? parseAdversary(tokens) : undefined;
      for (const it of hosts) this.byzantine.set(it, adversary);
    } else if (tokens.accept("twin of")) {
      this.twins.push(this.keyNumber(tokens, host()));
    } else if (tokens.accept("joins at height")) {
      this.join(tokens);
    } else if (tokens.accept("remove")) {
      const leaver = this.keyNumber(tokens, host());
      tokens.expect("at height");
      this.setChanges.push({ ...change, leaver, height: tokens.number("a height") });
    } else if (tokens.accept("suspension at height")) {
      this.setChanges.push({ ...change, suspends: true, height: tokens.number("a height") });
    } else {
      return false;
    }
    return true;
  }

  private keyNumber(tokens: Tokens, host: number): number {
    if (host > this.maxHostNumber(tokens) - this.twins.length) throw tokens.error(`host ${host} is a twin`);
    return host;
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
    try {
      const base = {
        params: paramsOf({ ...scenario, validators }),
        genesis: { validators: { length: validators } },
      };
      for (const { settings } of scenario.settingsChanges) {
        checkParams(epochParams(base, RULES, { ...DEFAULT_SETTINGS, ...settings }, validators));
      }
    } catch (thrown) {
      throw thrown instanceof AssertionFailed ? new ScenarioError(1, thrown.message) : thrown;
    }
    return { ...scenario, validators };
  }
}

function parseAdversary(tokens: Tokens): string {
  const names = [...ADVERSARIES.keys()].filter((it) => it !== TWINS);
  const name = tokens.word("an adversary name");
  if (!names.includes(name)) {
    throw tokens.error(`unknown adversary "${name}", expected one of ${names.join(", ")}`);
  }
  return name;
}

function parseExpectedFailure(tokens: Tokens): ExpectedFailure {
  const plantedFault = tokens.word("a planted fault name");
  if (!PLANTED_FAULTS.has(plantedFault)) throw tokens.error(`unknown planted fault "${plantedFault}"`);
  tokens.expect("by");
  const name = tokens.word("a violation name");
  const violation = VIOLATION_NAMES.find((it) => it === name);
  if (violation === undefined) {
    throw tokens.error(`unknown violation "${name}", expected one of ${VIOLATION_NAMES.join(", ")}`);
  }
  return { plantedFault, violation };
}

/** The statements of a scenario's text, without comments. */
export function statementsOf(text: string): readonly Tokens[] {
  return text.split("\n").flatMap((line, i) => {
    const [code = ""] = line.split("#");
    return code.split(",").flatMap((it) => (it.trim() === "" ? [] : new Tokens(i + 1, it.trim())));
  });
}

/** Syntax errors are returned, not thrown. */
export function parseScenario(text: string): Scenario | ScenarioError {
  const parser = new ScenarioParser();
  try {
    for (const tokens of statementsOf(text)) parser.read(tokens);
    return parser.end();
  } catch (thrown) {
    if (thrown instanceof ScenarioError) return thrown;
    throw thrown;
  }
}

/** Parses the name of a consensus parameter and its value, which is a duration or a number. */
function parseParam(tokens: Tokens): { readonly name: string; readonly value: bigint | number } {
  const name = tokens.word("a parameter name");
  const known = new Map<string, unknown>(Object.entries(defaultParams(1)));
  if (!known.has(name)) throw tokens.error(`unknown parameter "${name}"`);
  const isDuration = typeof known.get(name) === "bigint";
  return { name, value: isDuration ? BigInt(tokens.duration()) : tokens.number("a parameter value") };
}

/** E-10: parses `NAME to VALUE at height H`. */
function parseSettingsChange(tokens: Tokens): SettingsChange {
  const defaults = new Map(Object.entries(DEFAULT_SETTINGS));
  const name = tokens.word("a setting name");
  if (!defaults.has(name)) {
    throw tokens.error(`unknown setting "${name}", expected one of ${[...defaults.keys()].join(", ")}`);
  }
  tokens.expect("to");
  const isDuration = name === "viewTimeout" || name === "idleInterval";
  const parseValue = () => (isDuration ? Duration.of(BigInt(tokens.duration())) : tokens.number("a value"));
  const value = tokens.accept("default") ? defaults.get(name) : parseValue();
  if (Number(value) === 0) throw tokens.error(`${name} must be greater than 0`);
  tokens.expect("at height");
  return { height: tokens.number("a height"), settings: { [name]: value } };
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
