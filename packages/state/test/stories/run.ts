/**
 * Runs a story on an in-memory ledger and reports the first row whose result differs from the expected one.
 */

import { Duration, deriveId, must, type Nanos, subtractNanos, toTxid, tuple } from "@touchmark/core";
import { isRefusalCode, type Named, OPS_MAX, type Receipt } from "@touchmark/engine";
import { catalog } from "../../src/records/all.ts";
import { billViolations } from "../invariants/bills.ts";
import { certificationViolations } from "../invariants/certification.ts";
import { designViolations } from "../invariants/designs.ts";
import { fabricationViolations } from "../invariants/fabrication.ts";
import { governanceViolations } from "../invariants/governance.ts";
import { identityViolations } from "../invariants/identity.ts";
import { materialViolations } from "../invariants/materials.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { pieceViolations } from "../invariants/pieces.ts";
import { unitViolations } from "../invariants/units.ts";
import type { Ledger, LedgerOptions, Sent } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import type { Coverage } from "../support/transition-table.ts";
import { checkBlock } from "./check-block.ts";
import { checkExpectation } from "./check-state.ts";
import { STORY_DOMAINS } from "./domains.ts";
import { type Fail, readAs, StoryError } from "./literals.ts";
import type { Row, Step, Story, StoryOperation } from "./parse.ts";
import { type Setup, setUpStory } from "./setup.ts";

type Block = Extract<Step, { readonly is: "block" }>;

const NAME = "[A-Za-z][\\w-]*";
const WHO = new RegExp(
  `^(${NAME})(?: for (${NAME}))?(?: with (?:session|key|machine) ((?:validator of )?${NAME}))?` +
    `(?: timestamp (.+?))?(?: valid until (.+?))?(?: on chain (${NAME}))?$`,
);

const INVARIANTS = [
  identityViolations,
  certificationViolations,
  materialViolations,
  designViolations,
  billViolations,
  fabricationViolations,
  unitViolations,
  pieceViolations,
  moneyViolations,
  governanceViolations,
  ...STORY_DOMAINS.flatMap((it) => it.violations ?? []),
];

class Run {
  private readonly story: Story;
  private readonly setup: Setup;
  private transactionCount: number;

  constructor(story: Story, setup: Setup) {
    this.story = story;
    this.setup = setup;
    const { blocks } = setup.ledger;
    this.transactionCount = blocks
      .flatMap((it) => it.receipts)
      .filter((it) => it.kind === "transaction").length;
    this.assertKnown();
  }

  private failAt(line: number): Fail {
    return (message) => {
      throw new StoryError(this.story.file, line, message);
    };
  }

  /** Checks all operation, event, timer, code and field names before the story runs. */
  private assertKnown(): void {
    const { operations, events, timers } = this.setup.ledger.registry;
    const kinds = new Map(operations.map((it) => [it.name, it.fields]));
    const knownFields = {
      event: new Map(events.map((it) => [it.name, it.fields])),
      runs: new Map(timers.map((it) => [it.name, it.fields])),
    };
    for (const row of this.story.steps.flatMap((it) => (it.is === "block" ? it.rows : []))) {
      for (const { line, kind, fields, times } of row.operations) {
        const known = kinds.get(kind) ?? this.failAt(line)(`unknown operation ${kind}`);
        this.assertFields(line, kind, fields.keys(), known);
        if (times < 1 || times > OPS_MAX) this.failAt(line)(`the repeat count must be from 1 to ${OPS_MAX}`);
      }
      for (const { line, outcome } of row.outcomes) {
        const { is } = outcome;
        if (is === "refused" && !isRefusalCode(catalog, outcome.name))
          this.failAt(line)(`unknown refusal code ${outcome.name}`);
        if (is !== "event" && is !== "runs") continue;
        const label = is === "event" ? "event" : "timer";
        const known =
          knownFields[is].get(outcome.name) ?? this.failAt(line)(`unknown ${label} ${outcome.name}`);
        this.assertFields(line, outcome.name, outcome.fields.keys(), known);
      }
    }
  }

  private assertFields(line: number, owner: string, names: Iterable<string>, known: object): void {
    for (const name of names) {
      if (Object.hasOwn(known, name)) continue;
      this.failAt(line)(
        `${owner} has no field "${name}". Fields: ${Object.keys(known).join(", ") || "none"}`,
      );
    }
  }

  /** Returns the first mismatch with its file and line, or undefined if the story passes. */
  run(): string | undefined {
    for (const step of this.story.steps) {
      const mismatch = this.runStep(step);
      if (mismatch !== undefined) return mismatch;
    }
    const { ledger } = this.setup;
    const violated = INVARIANTS.flatMap((violations) => violations(ledger.store));
    return violated.length === 0
      ? undefined
      : `${this.story.file}: invariants violated after the last row: ${violated.join("; ")}`;
  }

  private runStep(step: Step): string | undefined {
    const { ledger, names } = this.setup;
    if (step.is === "epoch") {
      ledger.newEpoch();
      return undefined;
    }
    if (step.is === "block") return this.runBlock(step);
    const mismatch = checkExpectation(step.text, ledger, names, this.failAt(step.line));
    return mismatch === undefined ? undefined : `${this.story.file}:${step.line}: ${step.text}: ${mismatch}`;
  }

  private runBlock({ line, when, rows }: Block): string | undefined {
    const { ledger, names } = this.setup;
    const time = names.time(when, this.failAt(line));
    if (time < ledger.now) this.failAt(line)(`"${when}" is earlier than the previous row`);
    names.now = time;
    const transactionCount = rows
      .filter((it) => it.operations.length > 0)
      .map((row) => this.toSent(row, time));
    const { receipts } = ledger.block(transactionCount, time);
    const block = { rows, receipts, names, failAt: (at: number) => this.failAt(at) };
    const mismatch = checkBlock(block) ?? this.checkCreated(rows, receipts);
    return mismatch === undefined ? undefined : `${this.story.file}:${mismatch.line}: ${mismatch.message}`;
  }

  private toSent(row: Row, time: Nanos): Sent {
    const { names, declared } = this.setup;
    const fail = this.failAt(row.line);
    const [, who = "", actsFor, key, at, validUntil, chainId] = WHO.exec(row.who) ?? [];
    if (!declared.has(who)) fail(`"${row.who}" does not start with a declared participant`);
    this.transactionCount++;
    return {
      by: key ?? who,
      ops: this.toOps(row),
      time,
      for: actsFor === undefined ? undefined : names.participant(actsFor, fail),
      at: at === undefined ? this.freeTimestamp(key ?? who, time) : names.time(at, fail),
      ...(validUntil === undefined ? {} : { validUntil: names.time(validUntil, fail) }),
      ...(chainId === undefined ? {} : { chainId }),
    };
  }

  /**
   * L-4: sender and timestamp must be unique, so a second transaction in the same nanosecond gets an earlier
   * timestamp.
   */
  private freeTimestamp(by: string, time: Nanos): Nanos {
    const { usedTimestamps } = this.setup;
    let at = time;
    while (usedTimestamps.has(`${by} ${at}`)) at = subtractNanos(at, Duration.of(1n));
    usedTimestamps.add(`${by} ${at}`);
    return at;
  }

  /**
   * W-10: derives the ids of created entities in advance, so that later rows of the same block can use them.
   */
  private toOps({ operations }: Row): readonly Named[] {
    const { ledger, names } = this.setup;
    const cause = txidOf(this.transactionCount);
    const ops: Named[] = [];
    for (const { line, kind, times, fields, creates } of operations) {
      const fail = this.failAt(line);
      if (times > 1 && creates.length > 0) fail("a repeated operation cannot name created entities");
      const schema = tuple(ledger.registry.operation(kind).fields);
      const value = readAs(schema, { is: "fields", kind: undefined, fields }, names.readings, fail);
      for (const [item, created] of creates.entries()) {
        const id = deriveId(ledger.chain.hasher, created.kind, cause, ops.length, item);
        names.define(created.name, id, fail);
      }
      for (let i = 0; i < times; i++) ops.push({ ...value, kind });
    }
    return ops;
  }

  /** Confirms that each id derived in advance appears in an event. */
  private checkCreated(rows: readonly Row[], receipts: readonly Receipt[]): ReturnType<typeof checkBlock> {
    const mentioned = new Set(receipts.flatMap((it) => it.events).flatMap(idsIn));
    for (const { line, creates } of rows.flatMap((it): readonly StoryOperation[] => it.operations)) {
      const missing = creates.find(
        ({ name }) => !mentioned.has(hexOf(must(this.setup.names.ids.get(name), name))),
      );
      if (missing !== undefined)
        return { line, message: `no event mentions the new ${missing.kind} ${missing.name}` };
    }
    return undefined;
  }
}

/** Must match how the test ledger derives transaction ids. Its signatures are zero, so this is also the id seed. */
function txidOf(number: number) {
  return toTxid(digestOf(`transaction ${number}`));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function idsIn(event: Named): readonly string[] {
  return Object.values(event).flatMap((it) => (it instanceof Uint8Array ? [hexOf(it)] : []));
}

/** Loads a story by file name. */
export type Load = (file: string) => Story;

function chainOf(story: Story, load: Load): readonly Story[] {
  return story.after === undefined ? [story] : [...chainOf(load(story.after), load), story];
}

/** Runs the stories that this one continues, then the story itself. Returns the first mismatch, if any. */
export function runStory(
  story: Story,
  load: Load,
  coverage?: Coverage,
  create?: (options: LedgerOptions) => Ledger,
): string | undefined {
  const stories = chainOf(story, load);
  const setup = setUpStory(stories, coverage, create);
  for (const it of stories) {
    const mismatch = new Run(it, setup).run();
    if (mismatch !== undefined) return mismatch;
  }
  return undefined;
}

interface PlayOptions {
  create?(options: LedgerOptions): Ledger;
  /** Called after the stories that this one continues. */
  beforeLast?(ledger: Ledger): void;
}

/** Runs a story that must pass, and returns its ledger and names for further checks. */
export function playStory(story: Story, load: Load, { create, beforeLast }: PlayOptions = {}): Setup {
  const stories = chainOf(story, load);
  const setup = setUpStory(stories, undefined, create);
  for (const it of stories) {
    if (it === story) beforeLast?.(setup.ledger);
    const mismatch = new Run(it, setup).run();
    if (mismatch !== undefined) throw new Error(mismatch);
  }
  return setup;
}
