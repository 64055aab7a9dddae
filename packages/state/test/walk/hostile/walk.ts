/**
 * A hostile walk: a few participants hold every role and attack each other. After each block, an oracle checks
 * docs/spec/manufacturing/consent.md for every participant that did not sign it.
 */
import { Amount, bytesToHex, DAY, Duration, HOUR, MILLISECOND, Nanos, Prng, SECOND } from "@touchmark/core";
import { type GenesisBody, participants, type Registry, ROLES, type Role } from "@touchmark/engine";
import { allEntries, DecodedStore } from "@touchmark/engine/testing";
import { catalog } from "../../../src/records/all.ts";
import { standards } from "../../../src/records/certification.ts";
import { genesisBodyOf, VALIDATORS } from "../../support/genesis.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import type { Coverage } from "../../support/transition-table.ts";
import { type Violation, violationsNamed, violationsOf } from "../invariants.ts";
import { NO_PLANTED_FAULT } from "../planted-faults/planting.ts";
import { catchAssertion, REPORT_BOND, WARRANTY_FEE, type WalkOptions, type WalkResult } from "../walk.ts";
import { AREA_NAMES, areaOf } from "./areas.ts";
import { Attackers, type Attempt } from "./attackers.ts";
import { ConsentOracle, signerOf } from "./consents.ts";

/** Mia is no arbiter, so that a registrar can suspend her. */
const CAST = new Map<string | undefined, readonly Role[]>([
  ...VALIDATORS.map((it) => [it, ROLES] as const),
  ["Mia", ROLES.filter((it) => it !== "arbiter")],
  ["Cy", []],
  ["Fund", []],
]);
const YEAR = 365n * DAY;
const FUNDS = 1_000_000;
/** The shortest gap lets an operation overtake a recall that is still spreading. */
const SHORT_GAPS = [MILLISECOND, SECOND];
const LONG_GAPS = [HOUR, DAY, 4n * DAY, 15n * DAY];
/** Workflows finish in a walk with few long gaps, and deadlines pass in one with many. */
const LONG_GAP_CHANCES = [0.005, 0.02, 0.15];

const GENESIS: Partial<GenesisBody> = {
  participants: genesisBodyOf()
    .participants.filter((it) => CAST.has(it.name))
    .map((it) => ({ ...it, roles: CAST.get(it.name) ?? [] })),
  currencies: [{ code: "EUR", decimals: 2, issuer: keyOf("Reg"), attestor: keyOf("Reg2") }],
  arbiters: VALIDATORS.map((it) => keyOf(it)),
  parameters: [REPORT_BOND, WARRANTY_FEE],
};

/** Every participant gets money, and every accreditation that it can hold. */
function preparedLedger(registry: Registry, coverage: Coverage): Ledger {
  const ledger = new Ledger({ genesis: GENESIS, registry, coverage, preverifies: false });
  const [currency, until, digest] = ["EUR", Nanos.of(ledger.now + DAY), digestOf("reserves")];
  const all = ledger.store.all(participants);
  ledger.send("Reg2", {
    kind: "currency.attest",
    currency,
    amount: Amount.of(all.length * FUNDS),
    until,
    digest,
  });
  for (const [to, it] of all) {
    ledger.send("Reg", { kind: "currency.mint", currency, to, amount: Amount.of(FUNDS) });
    // No registrar has power over a participant of the genesis, unlike one that joined later.
    if (it.name !== "Reg" && it.name !== "Fund")
      ledger.plant(participants, to, { ...it, registrar: ledger.id("Reg") });
  }
  ledger.send("Reg", {
    kind: "standard.publish",
    code: "ISO",
    version: 1,
    digest,
    auditMaxAge: Duration.of(YEAR),
  });
  for (const [standard] of ledger.store.all(standards))
    for (const [holder] of all)
      for (const office of ["certifier", "auditor", "lab"] as const)
        ledger.send("Reg", {
          kind: "accreditation.grant",
          standard,
          holder,
          office,
          until: Nanos.of(ledger.now + YEAR),
        });
  return ledger;
}

interface HostileResult extends WalkResult {
  /** The names of the area's targets that a rival tried and that then succeeded. */
  readonly reached: readonly string[];
}

class HostileWalk {
  private readonly coverage: Coverage = new Map();
  private readonly before = new DecodedStore();
  private readonly oracle = new ConsentOracle();
  private readonly ledger: Ledger;
  private readonly attackers: Attackers;
  private readonly longGapChance: number;
  private ops = 0;
  private timers = 0;

  constructor(seed: number, registry: Registry) {
    this.ledger = preparedLedger(registry, this.coverage);
    const { store, chain, now } = this.ledger;
    this.before.write([...allEntries(catalog, store)]);
    this.attackers = new Attackers(new Prng(seed).fork("hostile"), store, chain, now);
    this.longGapChance = this.attackers.pick(LONG_GAP_CHANCES);
    this.attackers.area = areaOf(seed);
    this.attackers.theme = Math.floor(seed / AREA_NAMES.length);
  }

  run(seed: number, length: number): HostileResult {
    let violations: readonly Violation[] = [];
    while (this.ops < length && violations.length === 0) violations = catchAssertion(() => this.advance());
    const { coverage, ledger, ops, timers } = this;
    if (violations.length === 0) violations = violationsOf(ledger.store, ledger.registry);
    const [blocks, root] = [ledger.engine.height, bytesToHex(ledger.commitment.root)];
    const reached = [...this.attackers.reached].map((it) => it.name);
    return { seed, ops, blocks, transactions: ops, timers, coverage, violations, root, reached };
  }

  /** Runs the timers of a random period, each due time in its own block, and then one operation. */
  private advance(): readonly Violation[] {
    const { ledger, attackers } = this;
    const time = attackers.after(
      attackers.pick(attackers.chance(this.longGapChance) ? LONG_GAPS : SHORT_GAPS),
    );
    for (;;) {
      const due = ledger.store.all(ledger.registry.timerSpace)[0]?.[0].due;
      if (due === undefined || due > time + 1n) break;
      const violations = this.block(due > ledger.now ? due : ledger.now);
      if (violations.length > 0) return violations;
    }
    attackers.now = time > ledger.now ? time : Nanos.of(ledger.now + 1n);
    attackers.height = ledger.engine.height + 1;
    this.ops++;
    return this.block(attackers.now, attackers.next());
  }

  private block(now: Nanos, attempt?: Attempt): readonly Violation[] {
    const { ledger, before } = this;
    const sent = attempt ? [{ ...attempt, by: "attacker", ops: [attempt.op], time: now }] : [];
    const { receipts, writes } = ledger.block(sent, now);
    // Nothing reads them, and a long walk has many.
    ledger.blocks.length = 0;
    this.timers += receipts.length - sent.length;
    const refusal = receipts.find((it) => it.refusal !== undefined)?.refusal?.code;
    if (attempt)
      this.attackers.learn(
        attempt,
        refusal === undefined,
        receipts.flatMap((it) => it.events),
      );
    const signer = attempt && signerOf(before, attempt, now);
    const step = { before, after: ledger.store, writes, now, op: attempt?.op, refusal, signer };
    const violations = [
      ...this.oracle.observe(step),
      ...violationsNamed("timers", !attempt && refusal ? [`refused with ${refusal}`] : []),
    ];
    before.write(writes);
    const cause = receipts.map((it) => (it.kind === "timer" ? it.timer.kind : attempt?.op.kind)).join(", ");
    return violations.map((it) => ({
      ...it,
      detail: `block ${ledger.engine.height} (${cause}): ${it.detail}`,
    }));
  }
}

export function hostileWalk(
  seed: number,
  { ops, plantedFault = NO_PLANTED_FAULT }: Pick<WalkOptions, "ops" | "plantedFault">,
): HostileResult {
  return new HostileWalk(seed, plantedFault.registry).run(seed, ops);
}
