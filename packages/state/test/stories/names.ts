/** What the words of a story stand for: ids, moments, numbers, keys, signatures. */
import {
  Amount,
  addNanos,
  bytesToHex,
  concatBytes,
  DAY,
  type Digest,
  HOUR,
  ID_BYTES,
  type Id,
  MILLISECOND,
  MINUTE,
  Nanos,
  SECOND,
  subtractNanos,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import { claimDigest } from "../../src/modules/designs/claims.ts";
import { possessionDigest } from "../../src/modules/identity/key-registry.ts";
import { consentDigest } from "../../src/modules/identity/participants.ts";
import { bidCommitment } from "../../src/modules/rfqs/bids.ts";
import { isParameterName, parameterOf } from "../../src/records/parameters.ts";
import { doubleVote, signedBatch } from "../modules/governance/support.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";
import { Chips } from "./chips.ts";
import { type Complain, partsOf } from "./written.ts";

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
/** `@8 d` after the genesis, `+8 d` after the row's time. */
const MOMENT = new RegExp(`^([@+])(${LENGTH})$`);
const BESIDE = new RegExp(`^([@+]${LENGTH}|[a-z]\\w*) ([+-]) (${LENGTH})$`);
const POSSESSIONS = ["participant", "machine", "session", "validator"] as const;

function durationOf(text: string): Nanos {
  const parts = [...text.matchAll(/(\d+) (\w+)/g)];
  return Nanos.of(
    parts.reduce((sum, [, count = "0", unit = ""]) => sum + BigInt(count) * (UNITS[unit] ?? 0n), 0n),
  );
}

export class Names {
  readonly ids = new Map<string, Uint8Array>();
  readonly moments = new Map<string, Nanos>();
  /** When the row at hand happens. */
  now: Nanos;
  private readonly ledger: Ledger;
  private readonly start: Nanos;
  private readonly chips: Chips;

  constructor(ledger: Ledger) {
    this.ledger = ledger;
    this.start = ledger.now;
    this.now = ledger.now;
    this.chips = new Chips(ledger, (name) => this.ids.get(name) ?? new Uint8Array(ID_BYTES));
  }

  name(what: string, id: Uint8Array, complain: Complain): void {
    if (this.ids.has(what)) complain(`"${what}" has a meaning already`);
    this.ids.set(what, id);
  }

  participant(name: string, complain: Complain): Id<"acct"> {
    const id = this.ids.get(name);
    return id === undefined ? complain(`"${name}" is nobody here`) : toId("acct", id);
  }

  moment(text: string, complain: Complain): Nanos {
    return this.momentIn(text) ?? complain(`"${text}" is no time`);
  }

  private momentIn(text: string): Nanos | undefined {
    const [, base = text, sign, by = ""] = BESIDE.exec(text) ?? [];
    const [, from, length = ""] = MOMENT.exec(base) ?? [];
    const start = from === "@" ? this.start : this.now;
    const moment = from === undefined ? this.moments.get(base) : addNanos(start, durationOf(length));
    if (moment === undefined || sign === undefined) return moment;
    return sign === "+" ? addNanos(moment, durationOf(by)) : subtractNanos(moment, durationOf(by));
  }

  readonly readings = (text: string, complain: Complain): readonly unknown[] => {
    if (/^".*"$/.test(text)) return [text.slice(1, -1)];
    const [, called, given = ""] = /^([a-z]\w*)\((.*)\)$/i.exec(text) ?? [];
    if (called !== undefined) return [this.call(called, partsOf(given, ",", complain), complain)];
    if (text === "none") return [undefined, text];
    if (text === "yes" || text === "no") return [text === "yes", text];
    if (/^-?\d[\d_]*$/.test(text)) return [Number(text.replaceAll("_", "")), text];
    if (DURATION.test(text)) return [durationOf(text), text];
    const operation = this.ledger.registry.operations.find((it) => it.name === text)?.number;
    const parameter = isParameterName(text) ? parameterOf(text).number : undefined;
    const others = [this.ids.get(text), this.momentIn(text), operation, parameter];
    return [text, ...others.filter((it) => it !== undefined)];
  };

  /** What can't be written down: keys, digests, and what somebody signs. */
  private call(name: string, given: readonly string[], complain: Complain): unknown {
    const [first = "", second = "", ...more] = given;
    switch (name) {
      case "key":
        return keyOf(first);
      case "digest":
        return digestOf(first);
      case "possession":
        return this.possession(first, second, more, complain);
      case "consent": {
        const [asking, consenting] = [first, second].map((it) => this.participant(it, complain));
        if (asking === undefined || consenting === undefined) return undefined;
        const until = this.moment(more[0] ?? "", complain);
        return signerOf(second).sign(consentDigest(this.ledger.chain, asking, consenting, until));
      }
      case "claim": {
        const content = { contentDigest: digestOf(second), salt: digestOf(more[0] ?? "") };
        return claimDigest(this.ledger.chain, this.participant(first, complain), content);
      }
      case "doubleVote":
        return doubleVote(this.ledger, first);
      case "batch":
        return signedBatch(this.ledger, first, { prev: digestOf(second), head: this.start });
      case "quote":
        return this.quote(first, second, more, complain);
      default:
        return this.chips.say(name, first, given.slice(1)) ?? complain(`there is no ${name}(…)`);
    }
  }

  /** R-3: quote(who, the request, price, day), with the digest of the bidder's name as the salt. */
  private quote(
    who: string,
    of: string,
    [price = "", day = ""]: readonly string[],
    complain: Complain,
  ): Digest {
    const rfq = toId("rfq", this.ids.get(of) ?? complain(`"${of}" is no request here`));
    const bidder = this.participant(who, complain);
    const hidden = { unitPrice: Amount.of(Number(price)), dueAt: this.moment(day, complain) };
    return bidCommitment(this.ledger.chain, { rfq, bidder, ...hidden, salt: digestOf(who) });
  }

  /** I-2: possession(session, the new key's name, whom or what it will serve …). */
  private possession(owner: string, key: string, serves: readonly string[], complain: Complain): Uint8Array {
    const of = POSSESSIONS.find((it) => it === owner);
    if (of === undefined) return complain(`"${owner}" is none of ${POSSESSIONS.join(", ")}`);
    const parts = serves.map((it) => this.served(it, complain));
    return signerOf(key).sign(possessionDigest(this.ledger.chain, of, keyOf(key), concatBytes(...parts)));
  }

  private served(text: string, complain: Complain): Uint8Array {
    if (text === "cold") return utf8ToBytes(text);
    const found = this.readings(text, complain).find((it) => it instanceof Uint8Array);
    return found instanceof Uint8Array ? found : complain(`"${text}" is nobody here`);
  }

  /** What is there, as a story would write it. */
  show(value: unknown): string {
    if (typeof value === "bigint") return this.showTime(value);
    if (value instanceof Uint8Array) {
      const known = [...this.ids].find(([, id]) => Buffer.compare(id, value) === 0);
      return known?.[0] ?? bytesToHex(value).slice(0, 12);
    }
    if (Array.isArray(value)) return `[${value.map((it) => this.show(it)).join(", ")}]`;
    if (typeof value === "boolean") return value ? "yes" : "no";
    if (typeof value !== "object" || value === null) return value === undefined ? "none" : String(value);
    const fields = Object.entries(value).filter(([name]) => name !== "kind");
    const kind = "kind" in value ? [String(value.kind)] : [];
    return `{${[...kind, ...fields.map(([name, it]) => `${name}=${this.show(it)}`)].join(" ")}}`;
  }

  private showTime(time: bigint): string {
    const [name] = [...this.moments].find(([, it]) => it === time) ?? [];
    return name ?? (time < this.start ? textOf(time) : `@${textOf(time - this.start)}`);
  }
}

function textOf(duration: bigint): string {
  const parts: string[] = [];
  let rest = duration;
  for (const [unit, length] of Object.entries(UNITS).toReversed()) {
    if (rest >= length) parts.push(`${rest / length} ${unit}`);
    rest %= length;
  }
  return parts.length === 0 ? "0 ns" : parts.join(" ");
}
