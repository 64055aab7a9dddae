/** Lets a story happen on a ledger in memory, and says the first row that comes out otherwise than told. */
import { deriveId, must, Nanos, subtractNanos, toTxid, tuple } from "@touchmark/core";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Named } from "../../src/engine/registry.ts";
import { OPS_MAX } from "../../src/engine/transaction.ts";
import { isRefusalCode } from "../../src/records/all.ts";
import { certificationViolations } from "../invariants/certification.ts";
import { designViolations } from "../invariants/designs.ts";
import { fabricationViolations } from "../invariants/fabrication.ts";
import { governanceViolations } from "../invariants/governance.ts";
import { identityViolations } from "../invariants/identity.ts";
import { materialViolations } from "../invariants/materials.ts";
import { moneyViolations } from "../invariants/payments.ts";
import { unitViolations } from "../invariants/units.ts";
import type { Ledger, LedgerOptions, Sent } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import type { Coverage } from "../support/transition-table.ts";
import { judgeBlock } from "./judge.ts";
import { whatIsAmiss } from "./looks.ts";
import type { Act, Deed, Scene, Story } from "./parse.ts";
import { type Stage, setStage } from "./stage.ts";
import { type Complain, readAs, StoryError } from "./written.ts";

type Block = Extract<Scene, { readonly is: "block" }>;

const NAME = "[A-Za-z][\\w-]*";
const WHO = new RegExp(
  `^(${NAME})(?: for (${NAME}))?(?: with (?:session|key|machine) (${NAME}))?` +
    `(?: stamped (.+?))?(?: valid until (.+?))?(?: on chain (${NAME}))?$`,
);

const INVARIANTS = [
  identityViolations,
  certificationViolations,
  materialViolations,
  designViolations,
  fabricationViolations,
  unitViolations,
  moneyViolations,
  governanceViolations,
];

class Run {
  private readonly story: Story;
  private readonly stage: Stage;
  private sent: number;

  constructor(story: Story, stage: Stage) {
    this.story = story;
    this.stage = stage;
    const { blocks } = stage.ledger;
    this.sent = blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "transaction").length;
    this.assertKnown();
  }

  private complainAt(line: number): Complain {
    return (message) => {
      throw new StoryError(this.story.file, line, message);
    };
  }

  /** Names of events, timers, codes and operations, before anything happens. */
  private assertKnown(): void {
    const { operations, events, timers } = this.stage.ledger.registry;
    const kinds = new Map(operations.map((it) => [it.name, it.fields]));
    const facts = {
      event: new Map(events.map((it) => [it.name, it.fields])),
      runs: new Map(timers.map((it) => [it.name, it.fields])),
    };
    for (const act of this.story.scenes.flatMap((it) => (it.is === "block" ? it.acts : []))) {
      for (const { line, kind, fields, times } of act.deeds) {
        const known = kinds.get(kind) ?? this.complainAt(line)(`there is no operation ${kind}`);
        this.assertFields(line, kind, fields.keys(), known);
        if (times < 1 || times > OPS_MAX) this.complainAt(line)(`at most ${OPS_MAX} times`);
      }
      for (const { line, outcome } of act.outcomes) {
        const { is } = outcome;
        if (is === "refused" && !isRefusalCode(outcome.name))
          this.complainAt(line)(`there is no code ${outcome.name}`);
        if (is !== "event" && is !== "runs") continue;
        const what = is === "event" ? "event" : "timer";
        const known =
          facts[is].get(outcome.name) ?? this.complainAt(line)(`there is no ${what} ${outcome.name}`);
        this.assertFields(line, outcome.name, outcome.facts.keys(), known);
      }
    }
  }

  private assertFields(line: number, of: string, names: Iterable<string>, known: object): void {
    for (const name of names) {
      if (Object.hasOwn(known, name)) continue;
      this.complainAt(line)(`${of} has no field "${name}", but ${Object.keys(known).join(", ") || "none"}`);
    }
  }

  /** What comes out otherwise, with the row; nothing where all is as told. */
  run(): string | undefined {
    for (const scene of this.story.scenes) {
      const amiss = this.play(scene);
      if (amiss !== undefined) return amiss;
    }
    const { ledger } = this.stage;
    const broken = INVARIANTS.flatMap((violations) => violations(ledger.store));
    return broken.length === 0 ? undefined : `${this.story.file}: at the end ${broken.join("; ")}`;
  }

  private play(scene: Scene): string | undefined {
    const { ledger, names } = this.stage;
    if (scene.is === "epoch") {
      ledger.newEpoch();
      return undefined;
    }
    if (scene.is === "block") return this.playBlock(scene);
    const amiss = whatIsAmiss(scene.text, ledger, names, this.complainAt(scene.line));
    return amiss === undefined ? undefined : `${this.story.file}:${scene.line}: ${scene.text}: ${amiss}`;
  }

  private playBlock({ line, when, acts }: Block): string | undefined {
    const { ledger, names } = this.stage;
    const time = names.moment(when, this.complainAt(line));
    if (time < ledger.now) this.complainAt(line)(`"${when}" is before the row above it`);
    names.now = time;
    const sent = acts.filter((it) => it.deeds.length > 0).map((act) => this.toSent(act, time));
    const { receipts } = ledger.block(sent, time);
    const judged = { acts, receipts, names, complainAt: (at: number) => this.complainAt(at) };
    const amiss = judgeBlock(judged) ?? this.unmade(acts, receipts);
    return amiss === undefined ? undefined : `${this.story.file}:${amiss.line}: ${amiss.why}`;
  }

  private toSent(act: Act, time: Nanos): Sent {
    const { names, cast } = this.stage;
    const complain = this.complainAt(act.line);
    const [, who = "", actsFor, key, at, validUntil, chainId] = WHO.exec(act.who) ?? [];
    if (!cast.has(who)) complain(`"${act.who}" begins with nobody of the cast`);
    this.sent++;
    return {
      by: key ?? who,
      ops: this.toOps(act),
      time,
      for: actsFor === undefined ? undefined : names.participant(actsFor, complain),
      at: at === undefined ? this.freeTimestamp(key ?? who, time) : names.moment(at, complain),
      ...(validUntil === undefined ? {} : { validUntil: names.moment(validUntil, complain) }),
      ...(chainId === undefined ? {} : { chainId }),
    };
  }

  /** L-4: sender and stamp name a transaction, so a second one of the same nanosecond is stamped a little earlier. */
  private freeTimestamp(by: string, time: Nanos): Nanos {
    const { timestamped } = this.stage;
    let at = time;
    while (timestamped.has(`${by} ${at}`)) at = subtractNanos(at, Nanos.of(1n));
    timestamped.add(`${by} ${at}`);
    return at;
  }

  /** What is made has its name from here on, so that the same block can go on with it (W-10). */
  private toOps({ deeds }: Act): readonly Named[] {
    const { ledger, names } = this.stage;
    const cause = txidOf(this.sent);
    const ops: Named[] = [];
    for (const { line, kind, times, fields, makes } of deeds) {
      const complain = this.complainAt(line);
      if (times > 1 && makes.length > 0) complain("what is done often makes nothing that has a name");
      const schema = tuple(ledger.registry.operation(kind).fields);
      const value = readAs(schema, { is: "fields", kind: undefined, fields }, names.readings, complain);
      for (const [item, made] of makes.entries()) {
        const id = deriveId(ledger.chain.hasher, made.kind, cause, ops.length, item);
        names.name(made.name, id, complain);
      }
      for (let i = 0; i < times; i++) ops.push({ ...value, kind });
    }
    return ops;
  }

  /** Ids are foreseen, so the events must name them. */
  private unmade(acts: readonly Act[], receipts: readonly Receipt[]): ReturnType<typeof judgeBlock> {
    const told = new Set(receipts.flatMap((it) => it.events).flatMap(idsIn));
    for (const { line, makes } of acts.flatMap((it): readonly Deed[] => it.deeds)) {
      const lost = makes.find(({ name }) => !told.has(hexOf(must(this.stage.names.ids.get(name), name))));
      if (lost !== undefined)
        return { line, why: `no event names a ${lost.kind} that would be ${lost.name}` };
    }
    return undefined;
  }
}

/** As the ledger of the tests numbers its transactions. */
function txidOf(number: number) {
  return toTxid(digestOf(`transaction ${number}`));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function idsIn(event: Named): readonly string[] {
  return Object.values(event).flatMap((it) => (it instanceof Uint8Array ? [hexOf(it)] : []));
}

/** A story by the name of its file. */
export type Load = (file: string) => Story;

function chainOf(story: Story, load: Load): readonly Story[] {
  return story.after === undefined ? [story] : [...chainOf(load(story.after), load), story];
}

/** What comes out otherwise than told, first of what is before the story; nothing where all is as told. */
export function runStory(
  story: Story,
  load: Load,
  coverage?: Coverage,
  create?: (options: LedgerOptions) => Ledger,
): string | undefined {
  const stories = chainOf(story, load);
  const stage = setStage(stories, coverage, create);
  for (const it of stories) {
    const amiss = new Run(it, stage).run();
    if (amiss !== undefined) return amiss;
  }
  return undefined;
}
