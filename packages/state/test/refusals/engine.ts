import { DAY, MINUTE, must, Nanos, toId } from "@touchmark/core";
import {
  budgetUsage,
  DEFAULT_VIA,
  type Named,
  type Operation,
  parameters,
  SINGLETON_KEY,
  stateUsage,
  type Via,
  withdrawn,
} from "@touchmark/engine";
import { isDelegable } from "../../../engine/test/support/delegable.ts";
import { registry } from "../../src/ledger/ledger.ts";
import { OPTIONAL_DOMAINS } from "../../src/ledger/optional-domains.ts";
import { later, machineRegistration, sendOk, sessionGrant } from "../modules/identity/world.ts";
import { Ledger, type Sent } from "../support/ledger.ts";
import { type Coverage, ENVELOPE } from "../support/transition-table.ts";
import { SAMPLES } from "../wire/samples/all.ts";
import { type Case, change, close, session } from "./cases.ts";

/** An id that no operation touches. */
const UNRELATED_ID = toId("lot", new Uint8Array(20).fill(0xee));
/** Any operation works here, because it never runs. */
const ANY = { kind: "session.revoke", session: new Uint8Array(20) };

/** L-3: the envelope changes that produce each refusal. */
const TRANSACTIONS: Readonly<Record<string, (ledger: Ledger) => Partial<Sent>>> = {
  WRONG_CHAIN: () => ({ chainId: "another-0011223344556677" }),
  REPLAYED: (it) => {
    it.sendAny({ by: "Mia", ops: [ANY], at: it.now });
    return { at: Nanos.of(it.now - 1_000_000_000n) };
  },
  NOT_YET_VALID: (it) => ({ at: later(it, MINUTE), time: it.now }),
  VALID_TOO_LONG: (it) => ({ validUntil: later(it, 10n * MINUTE) }),
  EXPIRED: (it) => ({ at: it.now, validUntil: it.now }),
  UNKNOWN_SENDER: (it) => ({ by: "nobody", for: it.id("Mia") }),
  NOT_DELEGATED: (it) => ({ for: it.id("Max") }),
  SESSION_OVER: (it) => {
    sendOk(it, "Mia", sessionGrant(it, it.id("Mia"), "gate"));
    it.wait(2n * DAY);
    return { by: "gate" };
  },
  CLOSED: (it) => {
    close(it, "Mia");
    return {};
  },
  SUSPENDED: (it) => {
    change(it, "Mia", { status: "SUSPENDED" });
    return { for: it.id("Max") };
  },
  QUOTA: (it) => {
    it.plant(parameters, 4, { kind: "number", value: 100 });
    const ops = Array.from({ length: 60 }, () => ANY);
    it.sendAny({ by: "Mia", ops });
    return { ops };
  },
  BLOCK_FULL: (it) => {
    const ops = Array.from({ length: 64 }, () => ANY);
    it.block(Array.from({ length: 160 }, (_, i) => ({ by: "Max", ops, time: later(it, BigInt(i + 1)) })));
    return {};
  },
  DAILY_BUDGET: (it) => {
    const payer = { account: it.id("Mia"), by: "key" } as const;
    for (const isReserve of [false, true])
      it.plant(budgetUsage, { payer, isReserve, key: undefined }, { level: DAY, at: it.now, rate: 2 ** 30 });
    return {};
  },
  STATE_QUOTA: (it) => {
    it.plant(stateUsage, { account: it.id("Mia") }, Number.MAX_SAFE_INTEGER);
    return { ops: [machineRegistration(it, "Mia", "printer")] };
  },
};

function transactionCase([code, changesFor]: readonly [string, (ledger: Ledger) => Partial<Sent>]): Case {
  const run = (coverage: Coverage) => {
    const ledger = new Ledger({ coverage });
    ledger.sendAny({ by: "Mia", ops: [ANY], ...changesFor(ledger) });
  };
  return { transition: ENVELOPE, code, run };
}

const samples = new Map(SAMPLES.flatMap((it) => it.operations).map((it) => [it.kind, it]));

function sampleOf({ name }: Operation): Named {
  return must(samples.get(name), `a sample of ${name}`);
}

function allowsVia(operation: Operation, via: Via): boolean {
  return (operation.by ?? DEFAULT_VIA).includes(via);
}

/** L-8: whether a session can run the operation. */
function allowsSessions(operation: Operation): boolean {
  return allowsVia(operation, "session") && isDelegable(operation.name);
}

/** L-3: a refusal that precedes an operation regardless of its fields, and the operations it applies to. */
interface Precheck {
  readonly code: string;
  readonly appliesTo: (operation: Operation) => boolean;
  readonly ledger?: (coverage: Coverage) => Ledger;
  /** Prepares the ledger and returns the name of the sending key. */
  readonly sender: (ledger: Ledger, operation: Operation) => string;
}

const isOrdinary = ({ alwaysAllowed }: Operation): boolean => alwaysAllowed !== true;
const allowsUnregistered = (operation: Operation): boolean => allowsVia(operation, "unregistered");

const PRECHECKS: readonly Precheck[] = [
  {
    code: "DOMAIN_DISABLED",
    appliesTo: ({ name }) =>
      OPTIONAL_DOMAINS.some(({ modules }) => modules.some((it) => name in it.operations)),
    ledger: (coverage) => new Ledger({ coverage, genesis: { domains: [] } }),
    sender: () => "Mia",
  },
  {
    code: "KIND_WITHDRAWN",
    appliesTo: isOrdinary,
    sender: (it, { number }) => {
      it.plant(withdrawn, SINGLETON_KEY, [number]);
      return "Mia";
    },
  },
  {
    code: "SUSPENDED",
    appliesTo: isOrdinary,
    sender: (it, operation) => {
      const isMachineOnly = !allowsVia(operation, "key");
      if (isMachineOnly) sendOk(it, "Mia", machineRegistration(it, "Mia", "printer"));
      change(it, "Mia", { status: "SUSPENDED" });
      return isMachineOnly ? "printer" : "Mia";
    },
  },
  { code: "NOT_PERMITTED", appliesTo: (it) => !allowsUnregistered(it), sender: () => "nobody's" },
  {
    code: "NOT_PERMITTED",
    // A session may always revoke itself.
    appliesTo: (it) => !allowsSessions(it) && it.name !== "session.revoke",
    sender: (it, { number }) => session(it, "Mia", number),
  },
  {
    code: "OUT_OF_SCOPE",
    appliesTo: allowsSessions,
    sender: (it) => session(it, "Mia", 9_999),
  },
  {
    code: "OUT_OF_SCOPE",
    appliesTo: allowsSessions,
    sender: (it, { number }) => session(it, "Mia", number, [UNRELATED_ID]),
  },
];

function precheckCases({ code, appliesTo: of, ledger: createLedger, sender }: Precheck): readonly Case[] {
  return registry.operations.filter(of).map((operation) => {
    const run = (coverage: Coverage) => {
      const ledger = createLedger?.(coverage) ?? new Ledger({ coverage });
      ledger.sendAny({ by: sender(ledger, operation), ops: [sampleOf(operation)] });
    };
    return { transition: operation.name, code, run };
  });
}

export const ENGINE: readonly Case[] = [
  ...Object.entries(TRANSACTIONS).map(transactionCase),
  ...PRECHECKS.flatMap(precheckCases),
];
