/** Resolves the words of a story to values: ids, times, numbers, keys and signatures. */
import {
  Amount,
  addNanos,
  bytesToHex,
  concatBytes,
  DAY,
  type Digest,
  Duration,
  encode,
  HOUR,
  ID_BYTES,
  type Id,
  MILLISECOND,
  MINUTE,
  type Nanos,
  SECOND,
  subtractNanos,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import { consentDigest, possessionDigest, requestedOperations } from "@touchmark/engine";
import {
  doubleVote,
  nextSecretOp,
  profileSchema,
  recoveryKeyOp,
  signedBatch,
} from "@touchmark/engine/testing";
import { claimDigest } from "../../src/modules/designs/versions.ts";
import { loggerReadingDigest } from "../../src/modules/purchasing/shipments.ts";
import { meterReadingDigest } from "../../src/modules/service/meters/reading-digest.ts";
import { bidCommitment } from "../../src/modules/trade/rfqs/module.ts";
import { isParameterName, parameterOf } from "../../src/records/all.ts";
import { PieceTree } from "../../src/shared/stock/piece-tokens.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";
import { Chips } from "./chips.ts";
import type { StoryFunctions } from "./domain.ts";
import { STORY_DOMAINS } from "./domains.ts";
import { type Fail, splitTopLevel } from "./literals.ts";

const UNITS: Readonly<Record<string, bigint>> = {
  ns: 1n,
  ms: MILLISECOND,
  s: SECOND,
  min: MINUTE,
  h: HOUR,
  d: DAY,
};
const PART = `\\d+ (?:${Object.keys(UNITS).join("|")})`;
const LENGTH = `${PART}(?: ${PART})*`;
const DURATION = new RegExp(`^${LENGTH}$`);
/** `@8 d` is relative to genesis and `+8 d` to the current row. */
const RELATIVE_TIME = new RegExp(`^([@+])(${LENGTH})$`);
const OFFSET_TIME = new RegExp(`^([@+]${LENGTH}|[a-z]\\w*) ([+-]) (${LENGTH})$`);
const KEY_TYPES = ["participant", "machine", "session", "validator", "device"] as const;

function durationOf(text: string): Duration {
  const parts = [...text.matchAll(/(\d+) (\w+)/g)];
  return Duration.of(
    parts.reduce((sum, [, count = "0", unit = ""]) => sum + BigInt(count) * (UNITS[unit] ?? 0n), 0n),
  );
}

export class Names {
  readonly ids = new Map<string, Uint8Array>();
  readonly times = new Map<string, Nanos>();
  /** The time of the current row. */
  now: Nanos;
  private readonly ledger: Ledger;
  private readonly start: Nanos;
  private readonly chips: Chips;
  private readonly domainFunctions: readonly StoryFunctions[];

  constructor(ledger: Ledger) {
    this.ledger = ledger;
    this.start = ledger.now;
    this.now = ledger.now;
    this.chips = new Chips(ledger, (define) => this.ids.get(define) ?? new Uint8Array(ID_BYTES));
    this.domainFunctions = STORY_DOMAINS.flatMap((it) => it.createFunctions?.(ledger, this) ?? []);
  }

  define(label: string, id: Uint8Array, fail: Fail): void {
    if (this.ids.has(label)) fail(`the name "${label}" is already in use`);
    this.ids.set(label, id);
  }

  participant(define: string, fail: Fail): Id<"acct"> {
    const id = this.ids.get(define);
    return id === undefined ? fail(`unknown participant "${define}"`) : toId("acct", id);
  }

  time(text: string, fail: Fail): Nanos {
    return this.tryTime(text) ?? fail(`invalid time "${text}"`);
  }

  private tryTime(text: string): Nanos | undefined {
    const [, base = text, sign, by = ""] = OFFSET_TIME.exec(text) ?? [];
    const [, from, length = ""] = RELATIVE_TIME.exec(base) ?? [];
    const start = from === "@" ? this.start : this.now;
    const time = from === undefined ? this.times.get(base) : addNanos(start, durationOf(length));
    if (time === undefined || sign === undefined) return time;
    return sign === "+" ? addNanos(time, durationOf(by)) : subtractNanos(time, durationOf(by));
  }

  readonly readings = (text: string, fail: Fail): readonly unknown[] => {
    if (/^".*"$/.test(text)) return [text.slice(1, -1)];
    const [, functionName, args = ""] = /^([a-z]\w*)\((.*)\)$/i.exec(text) ?? [];
    if (functionName !== undefined) return [this.call(functionName, splitTopLevel(args, ",", fail), fail)];
    if (text === "none") return [undefined, text];
    if (text === "yes" || text === "no") return [text === "yes", text];
    if (/^-?\d[\d_]*$/.test(text)) return [Number(text.replaceAll("_", "")), text];
    if (DURATION.test(text)) return [durationOf(text), text];
    const operation = this.ledger.registry.operations.find((it) => it.name === text)?.number;
    const parameter = isParameterName(text) ? parameterOf(text).number : undefined;
    const others = [this.ids.get(text), this.tryTime(text), operation, parameter];
    return [text, ...others.filter((it) => it !== undefined)];
  };

  /** Evaluates a function that computes a key, digest or signature. */
  private call(define: string, args: readonly string[], fail: Fail): unknown {
    const [first = "", second = "", ...more] = args;
    switch (define) {
      case "key":
        return keyOf(first);
      case "digest":
        return digestOf(first);
      case "pieceRoot":
        return new PieceTree(this.ledger.chain.hasher, digestOf("seed"), args).root;
      case "firstPieceProof":
        return new PieceTree(this.ledger.chain.hasher, digestOf("seed"), args).slice(0, 0).siblings;
      case "profile":
        return encode(profileSchema, { name: first === "none" ? undefined : first, country: second });
      case "possession":
        return this.possession(first, second, more, fail);
      case "endorsement":
        return recoveryKeyOp(this.ledger, first, keyOf(second)).endorsement;
      case "laterSecret":
        return nextSecretOp(this.ledger, Number(first)).digest;
      case "consent": {
        const [requester, consenting] = [first, second].map((it) => this.participant(it, fail));
        if (requester === undefined || consenting === undefined) return undefined;
        const until = this.time(more[0] ?? "", fail);
        return signerOf(second).sign(consentDigest(this.ledger.chain, requester, consenting, until));
      }
      case "claim": {
        const content = { contentDigest: digestOf(second), salt: digestOf(more[0] ?? "") };
        return claimDigest(this.ledger.chain, this.participant(first, fail), content);
      }
      case "transfer": {
        const op = { kind: "pay.transfer", to: this.participant(first, fail), currency: "EUR" };
        return encode(requestedOperations(this.ledger.registry), [{ ...op, amount: Number(second) }]);
      }
      case "doubleVote":
        return doubleVote(this.ledger, first);
      case "batch":
        return signedBatch(this.ledger, first, { prev: digestOf(second), head: this.start });
      case "breach":
        return this.breach(first, second, more, fail);
      case "reading":
        return this.reading(first, second, more, fail);
      case "quote":
        return this.quote(first, second, more, fail);
      default:
        return (
          this.chips.evaluate(define, first, args.slice(1)) ??
          this.domainFunctions.map((it) => it.evaluate(define, args, fail)).find((it) => it !== undefined) ??
          fail(`unknown function ${define}()`)
        );
    }
  }

  /** MT-3: `reading(device key name, unit, device time, hours)`. */
  private reading(
    device: string,
    name: string,
    [time = "", hours]: readonly string[],
    fail: Fail,
  ): Uint8Array {
    const unit = toId("unit", this.ids.get(name) ?? fail(`unknown unit "${name}"`));
    const values = [{ meter: "hours", value: Number(hours) }] as const;
    const digest = meterReadingDigest(this.ledger.chain, { unit, at: this.time(time, fail), values });
    return signerOf(device).sign(digest);
  }

  /** SH-5: `breach(logger key name, shipment, time, temperature)`. */
  private breach(
    logger: string,
    name: string,
    [time = "", value]: readonly string[],
    fail: Fail,
  ): Uint8Array {
    const shipment = toId("ship", this.ids.get(name) ?? fail(`unknown shipment "${name}"`));
    const reading = { shipment, measure: "temperature", value: Number(value), at: this.time(time, fail) };
    return signerOf(logger).sign(loggerReadingDigest(this.ledger.chain, reading));
  }

  /** R-3: `quote(bidder, request, price, due date)`. The salt is the digest of the bidder's name. */
  private quote(
    bidderName: string,
    request: string,
    [price = "", day = ""]: readonly string[],
    fail: Fail,
  ): Digest {
    const rfq = toId("rfq", this.ids.get(request) ?? fail(`unknown request "${request}"`));
    const bidder = this.participant(bidderName, fail);
    const hidden = { unitPrice: Amount.of(Number(price)), dueAt: this.time(day, fail) };
    return bidCommitment(this.ledger.chain, { rfq, bidder, ...hidden, salt: digestOf(bidderName) });
  }

  /** I-2: `possession(key type, key name, parts of the binding...)`. */
  private possession(owner: string, key: string, binding: readonly string[], fail: Fail): Uint8Array {
    const keyType = KEY_TYPES.find((it) => it === owner);
    if (keyType === undefined)
      return fail(`unknown key type "${owner}", expected one of ${KEY_TYPES.join(", ")}`);
    const parts = binding.map((it) => this.bindingPart(it, fail));
    return signerOf(key).sign(
      possessionDigest(this.ledger.chain, keyType, keyOf(key), concatBytes(...parts)),
    );
  }

  private bindingPart(text: string, fail: Fail): Uint8Array {
    // "cold" is the wire tag that marks a recovery key in a proof of possession.
    if (text === "recovery") return utf8ToBytes("cold");
    const found = this.readings(text, fail).find((it) => it instanceof Uint8Array);
    return found instanceof Uint8Array ? found : fail(`unknown name "${text}"`);
  }

  /** Formats a value in story syntax. */
  show(value: unknown): string {
    if (typeof value === "bigint") return this.showTime(value);
    if (value instanceof Uint8Array) {
      const known = [...this.ids].find(([, id]) => Buffer.compare(id, value) === 0);
      return known?.[0] ?? bytesToHex(value).slice(0, 12);
    }
    if (Array.isArray(value)) return `[${value.map((it) => this.show(it)).join(", ")}]`;
    if (typeof value === "boolean") return value ? "yes" : "no";
    if (typeof value !== "object" || value === null) return value === undefined ? "none" : String(value);
    const fields = Object.entries(value).filter(([define]) => define !== "kind");
    const kind = "kind" in value ? [String(value.kind)] : [];
    return `{${[...kind, ...fields.map(([define, it]) => `${define}=${this.show(it)}`)].join(" ")}}`;
  }

  private showTime(time: bigint): string {
    const [define] = [...this.times].find(([, it]) => it === time) ?? [];
    return define ?? (time < this.start ? formatDuration(time) : `@${formatDuration(time - this.start)}`);
  }
}

function formatDuration(duration: bigint): string {
  const parts: string[] = [];
  let rest = duration;
  for (const [unit, length] of Object.entries(UNITS).toReversed()) {
    if (rest >= length) parts.push(`${rest / length} ${unit}`);
    rest %= length;
  }
  return parts.length === 0 ? "0 ns" : parts.join(" ");
}
