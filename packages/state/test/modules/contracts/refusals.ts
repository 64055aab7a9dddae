import { DAY, HOUR, Nanos, toId } from "@touchmark/core";
import { balances, type Named } from "@touchmark/engine";
import { units } from "../../../src/records/units.ts";
import {
  type Case,
  casesOf,
  dropRoles,
  exhaustOpenObjects,
  mergeLegalEntities,
  unverify,
} from "../../refusals/cases.ts";
import { freeze, pause, setParameter } from "../../refusals/orders.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { plantRole } from "../certification/world.ts";
import {
  ContractFixture,
  type ContractId,
  contractOfferOp,
  disputeOp,
  op,
  RENTAL,
  ruleOp,
  underContract,
} from "./contract-fixture.ts";

type World = ContractFixture;
const setUp = (options: LedgerOptions) => new ContractFixture(options);
const UNKNOWN = toId("ctrt", new Uint8Array(20));

function offer(it: World, changes: Partial<Named> = {}, by = "Mia"): string {
  return it.trySend(by, it.meteredOfferOp(changes));
}

function flag(it: World): void {
  it.mustSend("Mia", { kind: "unit.flag", unit: it.engine, flag: "lost" });
}

function lendToMax(it: World): void {
  it.mustSend("Mia", it.offerOp(it.engine, { what: "custody", to: it.ledger.id("Max") }));
  it.mustSend("Max", it.acceptOp(it.engine, { what: "custody" }));
}

/** Offers a contract, runs `before`, and accepts it. */
function accept(before: (it: World) => unknown, funds?: number) {
  return (it: World) => {
    const id = it.offered();
    before(it);
    it.trySend("Cy", it.startOpOf(id, funds));
  };
}

function fund(before: (it: World) => unknown, amount = 5) {
  return (it: World) => {
    const id = it.started();
    before(it);
    it.trySend("Cy", op("fund", id, { amount }));
  };
}

/** The customer's first dispute has spent its prepaid fee. */
function disputeAgain(before: (it: World) => unknown) {
  return (it: World) => {
    const id = it.started();
    it.mustSend("Cy", disputeOp(id));
    it.mustSend("Arb", ruleOp(id, undefined));
    before(it);
    it.trySend("Cy", disputeOp(id));
  };
}

function inOutage(it: World): ContractId {
  const id = it.started();
  it.mustSend("Cy", op("reportOutage", id));
  return id;
}

function withFinalReading(it: World): ContractId {
  const id = it.ended();
  it.read(0);
  return id;
}

/** The outcomes that every step on a contract has. `prepare` leads to the status that the step needs. */
function step(by: string, prepare: (it: World) => ContractId, opOf: (id: ContractId) => Named) {
  return {
    ok: (it: World) => it.trySend(by, opOf(prepare(it))),
    NOT_FOUND: (it: World) => it.trySend(by, opOf(UNKNOWN)),
    NOT_YOURS: (it: World) => it.trySend("Max", opOf(prepare(it))),
    WRONG_STATUS: (it: World) => {
      const id = it.offered();
      it.mustSend("Cy", op("cancel", id));
      it.trySend(by, opOf(id));
    },
  };
}

const nothing = () => undefined;

const OPERATIONS = casesOf(setUp, {
  "contract.offer": {
    ok: (it) => offer(it),
    NOT_YOURS: (it) => offer(it, {}, "Max"),
    NOT_FOUND: (it) => offer(it, { currency: "USD" }),
    WRONG_STATUS: (it) => [it.mustSend("Mia", it.offerOp(it.engine)), offer(it)],
    UNIT_FLAGGED: (it) => [flag(it), offer(it)],
    UNIT_PLEDGED: (it) => {
      it.ledger.plant(units, it.engine, { ...it.unit(it.engine), lien: it.ledger.id("Max") });
      offer(it);
    },
    UNIT_UNDER_CONTRACT: (it) => [offer(it), offer(it)],
    SAME_PARTY: (it) => offer(it, { customer: it.ledger.id("Mia") }),
    CUSTODY_MISMATCH: (it) => [lendToMax(it), offer(it)],
    CONTRACT_TERMS_INVALID: (it) => offer(it, { cap: 49 }),
    CONTRACT_READING_MISSING: (it) => offer(it, { meter: "cycles" }),
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 31), offer(it)],
    OVERFLOW: (it) => offer(it, { cap: 2 ** 52 }),
    DEADLINE_OUT_OF_BOUNDS: (it) => offer(it, { period: DAY - 1n }),
    DEADLINE_PASSED: (it) => offer(it, { acceptBy: it.ledger.now }),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), offer(it)],
    ROLE_MISSING: (it) => [
      plantRole(it.ledger, "Max", "arbiter"),
      offer(it, { arbiter: it.ledger.id("Max") }),
    ],
    NOT_INDEPENDENT: (it) => [mergeLegalEntities(it.ledger, "Arb", "Cy"), offer(it)],
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Mia"), offer(it)],
    INSUFFICIENT_FUNDS: (it) => offer(it, { arbiterFee: 1_000_000 }),
    FROZEN: (it) => [freeze(it, "Mia"), offer(it)],
    CURRENCY_PAUSED: (it) => [pause(it), offer(it)],
  },
  "contract.cancel": step(
    "Mia",
    (it) => it.offered(),
    (id) => op("cancel", id),
  ),
  "contract.accept": {
    ...step(
      "Cy",
      (it) => it.offered(),
      (id) => op("accept", id, { funds: 200, reading: 100 }),
    ),
    ROLE_MISSING: accept((it) => dropRoles(it.ledger, "Arb")),
    UNIT_FLAGGED: accept(flag),
    CUSTODY_MISMATCH: accept(lendToMax),
    CONTRACT_READING_MISSING: accept((it) => it.ledger.wait(HOUR)),
    TERMS_CHANGED: accept((it) => it.certify(101)),
    CONTRACT_UNDERFUNDED: accept(nothing, 199),
    INSUFFICIENT_FUNDS: accept(nothing, 1_000_000),
    FROZEN: accept((it) => freeze(it, "Cy")),
    CURRENCY_PAUSED: accept(pause),
  },
  "contract.fund": {
    ...step(
      "Cy",
      (it) => it.started(),
      (id) => op("fund", id, { amount: 5 }),
    ),
    AMOUNT_ZERO: fund(nothing, 0),
    INSUFFICIENT_FUNDS: fund(nothing, 1_000_000),
    FROZEN: fund((it) => freeze(it, "Cy")),
    CURRENCY_PAUSED: fund(pause),
  },
  "contract.reportOutage": step(
    "Cy",
    (it) => it.started(),
    (id) => op("reportOutage", id),
  ),
  "contract.restore": {
    ...step("Mia", inOutage, (id) => op("restore", id)),
    PROVIDER_HAS_CUSTODY: (it) => {
      const id = inOutage(it);
      it.mustSend("Cy", it.offerOp(it.engine, { what: "custody", to: it.ledger.id("Mia") }));
      it.mustSend("Mia", it.acceptOp(it.engine, { what: "custody" }));
      it.trySend("Mia", op("restore", id));
    },
  },
  "contract.terminate": step(
    "Mia",
    (it) => it.started(),
    (id) => op("terminate", id),
  ),
  "contract.return": {
    ...step("Cy", withFinalReading, (id) => op("return", id)),
    CONTRACT_READING_MISSING: (it) => it.trySend("Cy", op("return", it.ended())),
    TERMS_CHANGED: (it) => it.trySend("Cy", op("return", withFinalReading(it), { reading: 999_999 })),
  },
  "contract.acceptReturn": step(
    "Mia",
    (it) => it.returned(),
    (id) => op("acceptReturn", id),
  ),
  "contract.dispute": {
    ...step("Mia", (it) => it.returned(), disputeOp),
    INSUFFICIENT_FUNDS: disputeAgain((it) => {
      const amount = it.view.get(balances, { account: it.ledger.id("Cy"), currency: "EUR" })?.free;
      it.mustSend("Cy", { kind: "pay.transfer", currency: "EUR", amount, to: it.ledger.id("Max") });
    }),
    FROZEN: disputeAgain((it) => freeze(it, "Cy")),
    CURRENCY_PAUSED: disputeAgain(pause),
  },
  "contract.rule": {
    ...step(
      "Arb",
      (it) => it.disputed(),
      (id) => ruleOp(id, 500),
    ),
    AWARD_TOO_HIGH: (it) => it.trySend("Arb", ruleOp(it.disputed(), 501)),
  },
});

const TIMERS = casesOf(setUp, {
  "contract.offerExpires": { ok: (it) => it.passDeadline(it.offered()) },
  "contract.periodEnds": { ok: (it) => it.ended() },
  "contract.returnEnds": { ok: (it) => it.passDeadline(it.ended()) },
  "contract.reviewEnds": { ok: (it) => it.passDeadline(it.returned()) },
  "contract.rulingTermEnds": { ok: (it) => it.passDeadline(it.disputed(), 2) },
});

/** L-11: the timer is overdue, but has not run. */
const LATE = casesOf((options) => setUp({ ...options, blockTimersMax: 0 }), {
  "contract.accept": {
    DEADLINE_PASSED: (it) => {
      const ops = [it.startOpOf(it.offered(RENTAL))];
      it.ledger.sendAny({ by: "Cy", ops, time: Nanos.of(it.ledger.now + DAY) });
    },
  },
});

function locked(opOf: (it: World) => Named) {
  return { UNIT_UNDER_CONTRACT: (it: World) => it.trySend("Mia", opOf(it)) };
}

/** SC-5: only the provider has chosen this certifier. */
function changeMeter(it: ContractFixture, request: Named): void {
  it.started();
  const [unit, organisation] = [it.engine, it.ledger.id("Cert2")];
  it.mustSend("Mia", { kind: "service.authorise", unit, organisation, until: it.after(DAY) });
  it.trySend("Cert2", { ...request, unit });
}

const INFLATED = [{ meter: "hours", value: 9_000 }];

const LOCKED_UNITS = casesOf(setUp, {
  "meter.bind": {
    NOT_APPOINTED: (it) => changeMeter(it, { kind: "meter.bind", key: keyOf("fast"), values: INFLATED }),
  },
  "meter.certify": {
    NOT_APPOINTED: (it) =>
      changeMeter(it, { kind: "meter.certify", totals: INFLATED, evidence: digestOf("log") }),
  },
  "unit.offer": locked((it) => it.offerOp(underContract(it))),
  "unit.accept": {
    // No sale can be pending under a contract, so the lock has to be planted.
    UNIT_UNDER_CONTRACT: (it) => {
      it.mustSend("Mia", it.offerOp(it.engine));
      it.ledger.plant(units, it.engine, { ...it.unit(it.engine), contract: UNKNOWN });
      it.trySend("Cy", it.acceptOp(it.engine));
    },
  },
  "unit.install": locked((it) => ({
    kind: "unit.install",
    unit: it.liveUnit(),
    into: underContract(it),
    slot: "a",
  })),
  "unit.remove": locked((it) => {
    const [unit, into] = [it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", { kind: "unit.install", unit, into, slot: "a" }, contractOfferOp(it, into));
    return { kind: "unit.remove", unit };
  }),
  "unit.scrap": locked((it) => ({ kind: "unit.scrap", unit: underContract(it), how: "destroyed" })),
  "unit.retire": locked((it) => ({ kind: "unit.retire", unit: underContract(it), how: "destroyed" })),
  "unit.pledge": locked((it) => ({ kind: "unit.pledge", unit: underContract(it), to: it.ledger.id("Max") })),
  "service.record": locked((it) => ({
    ...{ kind: "service.record", unit: underContract(it), work: "repair", summary: "", removed: [] },
    ...{
      installed: [{ unit: it.liveUnit(), slot: "a" }],
      report: digestOf("report"),
      file: undefined,
      certificates: [],
    },
  })),
});

export const CONTRACTS: readonly Case[] = [...OPERATIONS, ...TIMERS, ...LATE, ...LOCKED_UNITS];
