import { MICROS, MILLIS, SECONDS, type SimTime } from "../world/time.ts";
import type { Range } from "./scenario.ts";

/** A syntax error in a scenario. */
export class ScenarioError extends Error {
  readonly line: number;

  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.line = line;
  }
}

const UNITS: ReadonlyMap<string, number> = new Map([
  ["ns", 1],
  ["us", MICROS],
  ["ms", MILLIS],
  ["s", SECONDS],
  ["min", 60 * SECONDS],
]);

const NUMBER_MAX = 100_000_000;

/** The tokens of one statement, consumed from left to right. */
export class Tokens {
  readonly line: number;
  readonly text: string;
  private readonly tokens: readonly string[];
  private at = 0;

  constructor(line: number, text: string) {
    this.line = line;
    this.text = text;
    this.tokens = text.split(/\s+/);
  }

  error(message: string): ScenarioError {
    return new ScenarioError(this.line, `${message}: ${this.text}`);
  }

  get next(): string | undefined {
    return this.tokens[this.at];
  }

  get hasNumber(): boolean {
    return /^\d+$/.test(this.next ?? "");
  }

  word(label: string): string {
    const word = this.next;
    if (word === undefined) throw this.error(`expected ${label}`);
    this.at += 1;
    return word;
  }

  /** Consumes the phrase if it comes next. */
  accept(phrase: string): boolean {
    const tokens = phrase.split(" ");
    if (tokens.some((word, i) => this.tokens[this.at + i] !== word)) return false;
    this.at += tokens.length;
    return true;
  }

  expect(phrase: string): void {
    if (!this.accept(phrase)) {
      throw this.error(`expected "${phrase}", got "${this.next ?? "end of statement"}"`);
    }
  }

  number(label: string, max: number = NUMBER_MAX): number {
    const isNumber = this.hasNumber;
    const word = this.word(label);
    const value = Number(word);
    if (!isNumber || value > max) throw this.error(`expected ${label} from 0 to ${max}, got "${word}"`);
    return value;
  }

  /** Consumes one or more numbers. */
  numbers(label: string, max: number): readonly number[] {
    const numbers = [this.number(label, max)];
    while (this.hasNumber) numbers.push(this.number(label, max));
    return numbers;
  }

  duration(): SimTime {
    const amount = this.number("a duration");
    const unit = this.word("a time unit");
    const factor = UNITS.get(unit);
    if (factor === undefined) throw this.error(`unknown time unit "${unit}", expected ns, us, ms, s or min`);
    return amount * factor;
  }

  /** Consumes `DURATION` or `DURATION to DURATION`. */
  range(): Range {
    const min = this.duration();
    const max = this.accept("to") ? this.duration() : min;
    if (max < min) throw this.error("the shorter duration must come first");
    return { min, max };
  }

  end(): void {
    if (this.next !== undefined) throw this.error(`unexpected "${this.next}"`);
  }
}
