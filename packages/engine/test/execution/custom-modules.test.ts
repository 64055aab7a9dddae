import { Amount, encode, idSchema, isRejection, must, optional, type Result, text } from "@touchmark/core";
import {
  acct,
  type CustomModule,
  customModule,
  DEBIT_CODES,
  diffStores,
  holds,
  isSameId,
  MemoryStore,
  MONEY_EVENTS,
  type Named,
  operation,
  payFromEscrow,
  refundEscrow,
  routeOf,
  Snapshot,
  SnapshotImport,
  StateStore,
  setCustomModules,
  storeKey,
  takeEscrow,
} from "@touchmark/engine";
import { afterEach, expect, test } from "vitest";
import { codeOf, TestChain } from "../support/chain.ts";
import { fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { TEST_RIGHTS } from "../support/rights.ts";
import { testLedger } from "../support/test-domain.ts";
import { type DEFAULTS, tips } from "../support/tips.ts";

const { registry, catalog } = testLedger;

afterEach(() => setCustomModules(testLedger, []));

/** Keeps escrow, and spends any hold that the sender names. */
function carelessModule(noun: string, number: number): CustomModule {
  const use = operation({
    name: `${noun}.use`,
    number,
    fields: { hold: optional(idSchema("hold")), to: optional(acct) },
    who: "Anyone",
    rights: TEST_RIGHTS,
    description: "Take, pay or refund escrow.",
    codes: DEBIT_CODES,
    events: MONEY_EVENTS,
    run(ctx, { hold, to }) {
      if (hold === undefined) takeEscrow(ctx, ctx.acting, { currency: "EUR", amount: Amount.of(5) });
      else if (to === undefined) refundEscrow(ctx, hold);
      else payFromEscrow(ctx, hold, to, Amount.of(1));
    },
  });
  const manifest = { name: noun, keyspaces: [], commands: { [noun]: "Use escrow" }, refusals: {} };
  return customModule({ manifest, operations: [use] });
}

function allNumbers(): readonly number[] {
  const handlers = [...registry.operations, ...registry.timers, ...registry.events, ...catalog.refusals];
  return [
    ...handlers.map((it) => it.number),
    ...catalog.keyspaceNumbers,
    ...catalog.entities.map((it) => it.linkIndex ?? 0),
  ];
}

test.each<[Partial<typeof DEFAULTS>, string]>([
  [{ number: 2_999 }, "has number 2999, expected one from 30000 to 31999"],
  [{ space: 0x8006 }, "keyspace tips has number 32774"],
  [{ linkIndex: 99 }, "the link index of tips has number 99"],
  [{ noun: "pay" }, "command pay is declared twice"],
  [{ operationName: "pay.tip" }, "pay.tip must have the form NOUN.verb"],
  [{ path: "notes" }, "keyspace name notes is declared twice"],
  [{ idKind: "acct" }, "id kind acct is declared twice"],
  [{ code: "FROZEN" }, "refusal code FROZEN is declared twice"],
  [{ code: "CUSTOM_30001" }, "CUSTOM_30001 is not a valid refusal code"],
  [{ eventFields: { unit: idSchema("unit") } }, "must not have a field named unit"],
  [{ eventFields: { note: text(0, 5_000) } }, "must fit in 2048 bytes"],
  [{ access: { by: ["session", "machine"] } }, "must not accept machine keys"],
  [{ access: { rights: { ...TEST_RIGHTS, session: "never" } } }, 'exactly if "by" excludes sessions'],
  [{ access: { by: ["session"], rights: { ...TEST_RIGHTS, staff: ["buyer"] } } }, "must include delegations"],
])("N-471 invalid module %# is rejected and changes nothing", (changes, message) => {
  const before = allNumbers();
  expect(() => setCustomModules(testLedger, [tips(changes)])).toThrow(message);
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
  expect(() => setCustomModules(testLedger, [tips(), tips(other)])).toThrow(
    "operation number 30000 is declared twice, by tip.give and gift.give",
  );
  setCustomModules(testLedger, [tips(), tips({ ...other, number: 30_100 })]);
  expect(registry.operation("gift.give").number).toBe(30_100);
});

test("N-476 a custom entity cannot take the route of a built-in resource", () => {
  setCustomModules(testLedger, [tips({ path: "events" })]);
  expect(routeOf(must(catalog.entities.at(-1), "an entity"))).toBe("/v1/custom/events");
});

test("N-472 a module cannot pay or refund a built-in hold, or one of another module", () => {
  setCustomModules(testLedger, [carelessModule("tip", 30_000), carelessModule("gift", 30_100)]);
  const ledger = fundedLedger({ Mia: 100, Max: 100_000 });
  const send = (by: string, op: Named) => codeOf(ledger.sendAny({ by, ops: [op] }));
  const holdOf = (name: string) =>
    must(
      ledger.store.all(holds).find(([, it]) => isSameId(it.payer, ledger.id(name))),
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
  setCustomModules(testLedger, [tips()]);
  const ledger = new TestChain();
  const { chain, genesisWrites } = ledger;
  const records = must(testLedger.keyspaces.at(-1), "the module's keyspace");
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

  setCustomModules(testLedger, []);
  expect(() => importInto(new MemoryStore())).not.toThrow();
});
