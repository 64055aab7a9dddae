import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encode, type Fields, isRejection, must, type Result } from "@touchmark/core";
import {
  diffStores,
  holds,
  MemoryStore,
  type Named,
  routeOf,
  Snapshot,
  SnapshotImport,
  StateStore,
  setCustomModules,
  storeKey,
} from "@touchmark/engine";
import { CUSTOM_NUMBERS, versionOfNumber } from "@touchmark/engine/internal";
import { TEST_RIGHTS } from "@touchmark/engine/testing";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { manufacturingLedger, registry } from "../../src/ledger/ledger.ts";
import * as tm from "../../src/module-api.ts";
import { catalog } from "../../src/records/all.ts";
import { codeOf, Ledger } from "../support/ledger.ts";
import { fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { runStoryFile } from "../testing.ts";

afterEach(() => setCustomModules(manufacturingLedger, []));

const DEFAULTS = {
  noun: "tip",
  number: 30_000,
  operation: "",
  space: 30_000,
  path: "tips",
  idKind: "tip",
  linkIndex: 30_000,
  code: "TIP_TOO_SMALL",
  eventFields: {} as Fields,
  access: {} as Partial<Pick<ReturnType<typeof tm.operation>, "by" | "rights">>,
};

/** `tip.give` pays 1 directly, and 2 from an escrow of `amount`, whose remainder it refunds. */
function tips(changes: Partial<typeof DEFAULTS> = {}): tm.CustomModule {
  const { noun, number, operation, space, path, idKind, linkIndex, code, eventFields, access } = {
    ...DEFAULTS,
    ...changes,
  };
  const records = tm.keyspace(path, space, tm.idSchema(idKind), tm.tuple({ to: tm.acct }), "members");
  const manifest = {
    name: noun,
    keyspaces: [tm.entity(records, { noun, linkIndex })],
    commands: { [noun]: "Give tips" },
    refusals: { [code]: [number, "Tip is too small", "Give more."] as const },
  };
  const given = tm.event(`${noun}.given`, number, { tip: records.key, ...eventFields }, "members");
  const give = tm.operation({
    name: operation || `${noun}.give`,
    number,
    fields: { to: tm.acct, amount: tm.Amount.schema },
    who: "Anyone",
    rights: TEST_RIGHTS,
    ...access,
    description: "Give a tip.",
    codes: tm.DEBIT_CODES,
    events: [given, ...tm.MONEY_EVENTS],
    run(ctx, { to, amount }) {
      const tip = ctx.newId(idKind);
      tm.pay(ctx, to, { currency: "EUR", amount: tm.Amount.of(1) });
      const hold = tm.takeEscrow(ctx, tip, { currency: "EUR", amount });
      tm.payFromEscrow(ctx, hold, to, tm.Amount.of(2));
      tm.refundEscrow(ctx, hold);
      ctx.put(records, tip, { to });
      ctx.emit(given, { tip });
    },
  });
  return tm.customModule({ manifest, operations: [give] });
}

/** Keeps escrow, and spends any hold that the sender names. */
function carelessModule(noun: string, number: number): tm.CustomModule {
  const operation = tm.operation({
    name: `${noun}.use`,
    number,
    fields: { hold: tm.optional(tm.idSchema("hold")), to: tm.optional(tm.acct) },
    who: "Anyone",
    rights: TEST_RIGHTS,
    description: "Take, pay or refund escrow.",
    codes: tm.DEBIT_CODES,
    events: tm.MONEY_EVENTS,
    run(ctx, { hold, to }) {
      if (hold === undefined) tm.takeEscrow(ctx, ctx.acting, { currency: "EUR", amount: tm.Amount.of(5) });
      else if (to === undefined) tm.refundEscrow(ctx, hold);
      else tm.payFromEscrow(ctx, hold, to, tm.Amount.of(1));
    },
  });
  const manifest = { name: noun, keyspaces: [], commands: { [noun]: "Use escrow" }, refusals: {} };
  return tm.customModule({ manifest, operations: [operation] });
}

function allNumbers(): readonly number[] {
  const handlers = [...registry.operations, ...registry.timers, ...registry.events, ...catalog.refusals];
  return [
    ...handlers.map((it) => it.number),
    ...catalog.keyspaceNumbers,
    ...catalog.entities.map((it) => it.linkIndex ?? 0),
  ];
}

function runRows(rows: string): void {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-story-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const head =
    "Tips\nparticipants: Mia maker, Cy no role\nbalances: Mia 20\n\nwhen | who | action | result\n";
  writeFileSync(join(directory, "tips.story"), head + rows);
  runStoryFile(join(directory, "tips.story"), tips());
}

test("N-471 no built-in module uses a custom number, and custom numbers belong to version 1", () => {
  expect(Math.max(...allNumbers())).toBeLessThan(CUSTOM_NUMBERS.first);
  expect(versionOfNumber("handler", CUSTOM_NUMBERS.last, [{ version: 2, handler: 1, record: 1 }])).toBe(1);
});

test.each<[Partial<typeof DEFAULTS>, string]>([
  [{ number: 2_999 }, "has number 2999, expected one from 30000 to 31999"],
  [{ space: 0x8006 }, "keyspace tips has number 32774"],
  [{ linkIndex: 99 }, "the link index of tips has number 99"],
  [{ noun: "pay" }, "command pay is declared twice"],
  [{ operation: "pay.tip" }, "pay.tip must have the form NOUN.verb"],
  [{ path: "orders" }, "keyspace name orders is declared twice"],
  [{ idKind: "acct" }, "id kind acct is declared twice"],
  [{ code: "FROZEN" }, "refusal code FROZEN is declared twice"],
  [{ code: "CUSTOM_30001" }, "CUSTOM_30001 is not a valid refusal code"],
  [{ eventFields: { unit: tm.idSchema("unit") } }, "must not have a field named unit"],
  [{ eventFields: { note: tm.text(0, 5_000) } }, "must fit in 2048 bytes"],
  [{ access: { by: ["session", "machine"] } }, "must not accept machine keys"],
  [{ access: { rights: { ...TEST_RIGHTS, session: "never" } } }, 'exactly if "by" excludes sessions'],
  [{ access: { by: ["session"], rights: { ...TEST_RIGHTS, staff: ["buyer"] } } }, "must include delegations"],
])("N-471 invalid module %# is rejected and changes nothing", (changes, message) => {
  const before = allNumbers();
  expect(() => setCustomModules(manufacturingLedger, [tips(changes)])).toThrow(message);
  expect(allNumbers()).toEqual(before);
});

test("N-471 two modules need different numbers", () => {
  const other = {
    noun: "gift",
    path: "gifts",
    idKind: "gift",
    code: "GIFT",
    space: 30_100,
    linkIndex: 30_100,
  };
  expect(() => setCustomModules(manufacturingLedger, [tips(), tips(other)])).toThrow(
    "operation number 30000 is declared twice",
  );
  setCustomModules(manufacturingLedger, [tips(), tips({ ...other, number: 30_100 })]);
  expect(registry.operation("gift.give").number).toBe(30_100);
});

test("N-476 a custom entity cannot take the route of a built-in resource", () => {
  setCustomModules(manufacturingLedger, [tips({ path: "events" })]);
  expect(routeOf(must(catalog.entities.at(-1), "an entity"))).toBe("/v1/custom/events");
});

test("N-472 the money helpers move money and emit the built-in payment events", () => {
  const rows = `
+1 s | Mia | tip.give to=Cy amount=10 -> tip t | ok; pay.transferred amount=1; pay.posted amount=2; pay.released amount=8
+1 s | Mia | tip.give to=Cy amount=2 | ok
+1 s | Mia | tip.give to=Cy amount=1 | INSUFFICIENT_FUNDS
 | expect | tip t to=Cy |
 | expect | balance Mia EUR free=14 held=0 |
 | expect | balance Cy EUR free=6 |`;
  expect(() => runRows(rows)).not.toThrow();
});

test("N-472 a module cannot pay or refund a built-in hold, or one of another module", () => {
  setCustomModules(manufacturingLedger, [carelessModule("tip", 30_000), carelessModule("gift", 30_100)]);
  const ledger = fundedLedger({ Mia: 100, Max: 100_000 });
  const send = (by: string, op: Named) => codeOf(ledger.sendAny({ by, ops: [op] }));
  const holdOf = (name: string) =>
    must(
      ledger.store.all(holds).find(([, it]) => tm.isSameId(it.payer, ledger.id(name))),
      "a hold",
    )[0];
  const redemption = { kind: "pay.redeem", currency: "EUR", amount: 100_000, payout: digestOf("account") };
  expect([send("Max", redemption), send("Mia", { kind: "tip.use" })]).toEqual(["ok", "ok"]);
  const spend = (kind: string, payer: string) =>
    [ledger.id("Cy"), undefined].map((to) => send("Cy", { kind, hold: holdOf(payer), to }));
  expect(spend("tip.use", "Max")).toEqual(["NOT_YOURS", "NOT_YOURS"]);
  expect(spend("gift.use", "Mia")).toEqual(["NOT_YOURS", "NOT_YOURS"]);
  expect(spend("tip.use", "Mia")).toEqual(["ok", "ok"]);
});

function unwrap<T>(result: Result<T>): T {
  if (isRejection(result)) throw new Error(`${result}`);
  return result;
}

test("N-470 a snapshot carries custom records, and can be downloaded before their module is loaded", () => {
  setCustomModules(manufacturingLedger, [tips()]);
  const ledger = new Ledger();
  const { chain, genesisWrites } = ledger;
  const records = must(manufacturingLedger.keyspaces.at(-1), "the module's keyspace");
  const to = ledger.id("Mia");
  const record = { key: storeKey(records, to), value: encode(records.value, { to }) };
  const [source, target, withoutRecord] = [new MemoryStore(), new MemoryStore(), new MemoryStore()];
  const state = StateStore.create(catalog, chain, source, [...genesisWrites, record]);
  StateStore.create(catalog, chain, withoutRecord, genesisWrites);
  expect([...diffStores(catalog, withoutRecord, source)]).toContainEqual(record);

  const snapshot = new Snapshot(chain, state.pin());
  const importInto = (store: MemoryStore) => {
    const running = unwrap(SnapshotImport.begin(catalog, chain, store, snapshot.head));
    while (running.nextChunk !== undefined) unwrap(running.acceptChunk(snapshot.chunk(running.nextChunk)));
  };
  importInto(target);
  expect(target.get(record.key)).toEqual(record.value);
  expect(unwrap(StateStore.open(catalog, chain, target)).head).toEqual(snapshot.head);

  setCustomModules(manufacturingLedger, []);
  expect(() => importInto(new MemoryStore())).not.toThrow();
});

test("a story that differs from the result throws with its line, and the module is removed again", () => {
  expect(() => runRows("+1 s | Mia | tip.give to=Cy amount=99 | ok")).toThrow(
    /tips\.story:6: .*INSUFFICIENT_FUNDS/s,
  );
  expect(() => registry.operation("tip.give")).toThrow("unknown operation");
});
