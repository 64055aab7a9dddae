import { addNanos, DAY, type Digest, Duration, type Id, must, type Nanos, SECOND } from "@touchmark/core";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { claimDigest } from "../../../src/modules/designs/versions.ts";
import { contests, designs, designVersions } from "../../../src/records/designs.ts";
import { designViolations } from "../../invariants/designs.ts";
import { arbiterName, endDraw } from "../../support/draws.ts";
import { codeOf, type Ledger, type LedgerOptions } from "../../support/ledger.ts";
import { amount, expectMoneyConserved, fundedLedger } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";

type Registration = Extract<Op, { kind: "design.register" }>;

interface Parent {
  readonly version: Id<"vers">;
  readonly bps: number;
}

/** Overrides for the default registration fields. */
export interface Draft
  extends Partial<Omit<Registration, "kind" | "price" | "remixFloor" | "authors" | "parents">> {
  readonly price?: number;
  readonly remixFloor?: number;
  /** Basis points by participant name. Defaults to the claimant alone. */
  readonly authors?: Readonly<Record<string, number>>;
  readonly parents?: readonly Parent[];
}

export const SALT = digestOf("salt");

/** A test ledger with helpers to claim, register and contest designs. */
export class DesignFixture {
  readonly ledger: Ledger;
  private contentCount = 0;

  /** Pass `ledger` to add these helpers to another fixture. */
  constructor(options: LedgerOptions = {}, ledger?: Ledger) {
    this.ledger = ledger ?? fundedLedger({ Cy: 100_000, Mia: 100_000, Ada: 10_000 }, options);
  }

  after(duration: bigint): Nanos {
    return addNanos(this.ledger.now, Duration.of(duration));
  }

  code(by: string, ...ops: readonly Op[]): string {
    return codeOf(this.ledger.send(by, ...ops));
  }

  codeAt(time: Nanos, by: string, op: Op): string {
    return codeOf(this.ledger.sendAny({ by, ops: [op], time }));
  }

  claimOp(by: string, contentDigest: Digest, salt: Digest = SALT) {
    const digest = claimDigest(this.ledger.chain, this.ledger.id(by), { contentDigest, salt });
    return { kind: "design.claim", claim: digest } as const;
  }

  /** Claims content and waits until the claim is usable. */
  claim(by: string, contentDigest: Digest = this.newContent()): Digest {
    expect(this.code(by, this.claimOp(by, contentDigest))).toBe("ok");
    this.ledger.wait(2n * SECOND);
    return contentDigest;
  }

  newContent(): Digest {
    this.contentCount++;
    return digestOf(`content ${this.contentCount}`);
  }

  registerOp(by: string, { price = 0, remixFloor = 0, authors = { [by]: 10_000 }, ...draft }: Draft = {}) {
    const contentDigest = draft.contentDigest ?? this.claim(by);
    return {
      kind: "design.register",
      salt: SALT,
      mediaType: "model/3mf",
      metaDigest: digestOf("meta"),
      processDigest: undefined,
      requiredSteps: [],
      policy: "licensed",
      termsCode: "TM-1",
      termsDigest: digestOf("terms"),
      parents: [],
      remix: "open",
      remixBps: 0,
      currency: "EUR",
      characteristics: [],
      ...draft,
      contentDigest,
      authors: Object.entries(authors).map(([name, bps]) => ({ payee: this.ledger.id(name), bps })),
      price: amount(price),
      remixFloor: amount(remixFloor),
    } as const;
  }

  /** Registers a new design and returns its first version. */
  register(by: string, draft: Draft = {}): Id<"vers"> {
    const receipt = this.ledger.send(by, this.registerOp(by, draft));
    return idIn(receipt, "design.registered", "vers", "version");
  }

  reviseOp(by: string, design: Id<"dsgn">, draft: Draft = {}) {
    return { ...this.registerOp(by, draft), kind: "design.revise", design } as const;
  }

  revise(by: string, design: Id<"dsgn">, draft: Draft = {}): Id<"vers"> {
    const receipt = this.ledger.send(by, this.reviseOp(by, design, draft));
    return idIn(receipt, "design.registered", "vers", "version");
  }

  version(id: Id<"vers">) {
    return must(this.ledger.view.get(designVersions, id), "a version");
  }

  designOf(version: Id<"vers">): Id<"dsgn"> {
    return this.version(version).design;
  }

  design(id: Id<"dsgn">) {
    return must(this.ledger.view.get(designs, id), "a design");
  }

  /** The amount that the payout table of `id` assigns to `to`. */
  payoutTo(id: Id<"vers">, to: Id<"vers">): number | undefined {
    const row = this.version(id).table.find((it) => Buffer.compare(it.version, to) === 0);
    return row?.amount;
  }

  contestOp(version: Id<"vers">, bond = 1_000) {
    return { kind: "design.contest", version, bond: amount(bond), reason: digestOf("mine") } as const;
  }

  /** Opens a contest and returns the name of its arbiter. */
  contest(version: Id<"vers">, by = "Cy", bond?: number): "Arb" | "Backup" {
    expect(this.code(by, this.contestOp(version, bond))).toBe("ok");
    return this.awaitArbiter(version);
  }

  awaitArbiter(version: Id<"vers">): "Arb" | "Backup" {
    endDraw(this.ledger, { kind: "contest", id: version });
    return arbiterName(this.ledger, this.ledger.view.get(contests, version)?.arbiter);
  }

  /** Rules, and waits until the appeal period has ended. */
  decide(arbiter: string, version: Id<"vers">, upheld: boolean): void {
    expect(this.code(arbiter, this.resolveOp(version, upheld))).toBe("ok");
    this.ledger.wait(14n * DAY);
  }

  appealOp(version: Id<"vers">) {
    return { kind: "design.appeal", version, reason: digestOf("appeal") } as const;
  }

  resolveOp(version: Id<"vers">, upheld: boolean) {
    return { kind: "design.resolve", version, upheld, reason: digestOf("compared") } as const;
  }

  expectInvariants(): void {
    expect(designViolations(this.ledger.store)).toEqual([]);
    expectMoneyConserved(this.ledger);
    const timers = this.ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }
}
