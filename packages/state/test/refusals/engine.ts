import { DAY, MINUTE, must, Nanos, toId } from "@touchmark/core";
import { isDelegable } from "../../src/engine/actor.ts";
import { type Machine, type Operation, VIA_DEFAULT, type Via } from "../../src/engine/module.ts";
import { parameters } from "../../src/engine/parameters.ts";
import { createRegistry, type Named } from "../../src/engine/registry.ts";
import { ONLY_KEY, withdrawn } from "../../src/engine/versions.ts";
import { MACHINES, registry } from "../../src/modules/all.ts";
import { done, later, machineRegistration, sessionGrant } from "../modules/identity/world.ts";
import { Ledger, type Sent } from "../support/ledger.ts";
import { type Coverage, ENVELOPE } from "../support/transition-table.ts";
import { SAMPLES } from "../wire/samples/all.ts";
import { type Case, change, close, session } from "./cases.ts";

/** No operation touches it. */
const NOTHING = toId("lot", new Uint8Array(20).fill(0xee));
/** Any operation will do: nothing of it runs. */
const ANY = { kind: "session.revoke", session: new Uint8Array(20) };

/** L-3: what is wrong with the transaction as a whole. */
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
    done(it, "Mia", sessionGrant(it, it.id("Mia"), "gate"));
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
};

function transactionCase([code, faulted]: readonly [string, (ledger: Ledger) => Partial<Sent>]): Case {
  const run = (coverage: Coverage) => {
    const ledger = new Ledger({ coverage });
    ledger.sendAny({ by: "Mia", ops: [ANY], ...faulted(ledger) });
  };
  return { transition: ENVELOPE, code, run };
}

const samples = new Map(SAMPLES.flatMap((it) => it.operations).map((it) => [it.kind, it]));

function sampleOf({ name }: Operation): Named {
  return must(samples.get(name), `a sample of ${name}`);
}

function isBy(operation: Operation, via: Via): boolean {
  return (operation.by ?? VIA_DEFAULT).includes(via);
}

/** Whether a session may do it at all (L-8). */
function isForSessions(operation: Operation): boolean {
  return isBy(operation, "session") && isDelegable(operation.name);
}

/** Every operation of the second version only. */
const laterMachines: readonly Machine[] = MACHINES.map(({ operations, ...rest }) => ({
  ...rest,
  operations: Object.fromEntries(Object.entries(operations).map(([name, it]) => [name, { ...it, since: 2 }])),
}));
const laterRegistry = createRegistry(laterMachines);

/** L-3: why the operation doesn't begin to run, whatever its fields; and which operations that is asked of. */
interface Bar {
  readonly code: string;
  readonly of: (operation: Operation) => boolean;
  readonly ledger?: (coverage: Coverage) => Ledger;
  /** Gives the name of the key that sends it. */
  readonly sender: (ledger: Ledger, operation: Operation) => string;
}

const everything = (): boolean => true;
const isOrdinary = ({ exitSet }: Operation): boolean => exitSet !== true;
const isForStrangers = (operation: Operation): boolean => isBy(operation, "stranger");

const BARS: readonly Bar[] = [
  {
    code: "KIND_NOT_ACTIVE",
    of: everything,
    ledger: (coverage) => new Ledger({ coverage, registry: laterRegistry }),
    sender: () => "Mia",
  },
  {
    code: "KIND_WITHDRAWN",
    of: isOrdinary,
    sender: (it, { number }) => {
      it.plant(withdrawn, ONLY_KEY, [number]);
      return "Mia";
    },
  },
  {
    code: "SUSPENDED",
    of: isOrdinary,
    sender: (it, operation) => {
      const isMachines = !isBy(operation, "key");
      if (isMachines) done(it, "Mia", machineRegistration(it, "Mia", "printer"));
      change(it, "Mia", { status: "SUSPENDED" });
      return isMachines ? "printer" : "Mia";
    },
  },
  { code: "NOT_PERMITTED", of: (it) => !isForStrangers(it), sender: () => "nobody's" },
  {
    code: "NOT_PERMITTED",
    // A session may end itself.
    of: (it) => !isForSessions(it) && it.name !== "session.revoke",
    sender: (it, { number }) => session(it, "Mia", number),
  },
  {
    code: "OUT_OF_SCOPE",
    of: isForSessions,
    sender: (it) => session(it, "Mia", 9_999),
  },
  {
    code: "OUT_OF_SCOPE",
    of: isForSessions,
    sender: (it, { number }) => session(it, "Mia", number, [NOTHING]),
  },
];

function barCases({ code, of, ledger: begin, sender }: Bar): readonly Case[] {
  return registry.operations.filter(of).map((operation) => {
    const run = (coverage: Coverage) => {
      const ledger = begin?.(coverage) ?? new Ledger({ coverage });
      ledger.sendAny({ by: sender(ledger, operation), ops: [sampleOf(operation)] });
    };
    return { transition: operation.name, code, run };
  });
}

export const ENGINE: readonly Case[] = [
  ...Object.entries(TRANSACTIONS).map(transactionCase),
  ...BARS.flatMap(barCases),
];
