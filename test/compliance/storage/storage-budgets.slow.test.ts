import { defaultParams } from "@touchmark/consensus";
import { DAY, encode, HOUR, MINUTE, must, Nanos, SECOND, SIGNATURE_BYTES } from "@touchmark/core";
import { SenderBudgets } from "@touchmark/node";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  allowanceOfSender,
  budgetLevel,
  envelopeSchema,
  type Named,
  refundedBytes,
  registry,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { Company } from "../../../packages/engine/test/modules/identity/staff-world.ts";
import {
  machineRegistration,
  sendOk,
  sessionGrant,
} from "../../../packages/state/test/modules/identity/world.ts";
import { change } from "../../../packages/state/test/refusals/cases.ts";
import { Ledger, type Sent } from "../../../packages/state/test/support/ledger.ts";
import { keyOf } from "../../../packages/state/test/support/parties.ts";
import { SAMPLES } from "../../../packages/state/test/wire/samples/all.ts";

const MIB = 1_048_576;
/** The figure in docs/guide/storage-budgets.md. */
const DOCUMENTED_BYTES_PER_DAY = 1_664 * MIB;
/** What four validators store for a transaction that is alone in its block, apart from its body. */
const MEASURED_OVERHEAD = 4_600;
const LARGE = 64 * 1_024;

const envelope = envelopeSchema(registry);
const samples = new Map(SAMPLES.flatMap((it) => it.operations).map((it) => [it.kind, it]));
const sample = (name: string) => must(samples.get(name), `a sample of ${name}`);
const [ORDINARY, ESSENTIAL] = [sample("lot.merge"), sample("pay.void")];

/** Validators' budgets on one ledger. The ledger's time is their clock. */
class Network {
  readonly ledger = new Ledger();
  clockError = 0n;

  startValidator(): SenderBudgets {
    const { ledger } = this;
    return new SenderBudgets({
      registry: nodeLedger.registry,
      chainId: ledger.chain.chainId,
      params: defaultParams(4),
      ledger: {
        allowanceOf: (sender) => allowanceOfSender(ledger.view, sender),
        refundedBytes: (budget) => refundedBytes(ledger.view, budget),
        budgetLevel: (it) => budgetLevel(ledger.view, it, ledger.now),
      },
      now: () => Nanos.of(ledger.now + this.clockError),
      elapsed: () => ledger.now,
    });
  }

  /** An unsigned transaction. Padding stands in for large fields, which the budgets do not decode. */
  body(by: string, ops: readonly Named[], { bytes = 0, validFor = MINUTE as bigint } = {}): Uint8Array {
    const { now, chain } = this.ledger;
    const header = { chainId: chain.chainId, sender: keyOf(by), for: undefined, at: now };
    const encoded = encode(envelope, {
      ...header,
      validUntil: Nanos.of(now + validFor),
      ops,
      signature: new Uint8Array(SIGNATURE_BYTES),
    });
    const body = new Uint8Array(Math.max(bytes, encoded.length));
    body.set(encoded);
    return body;
  }
}

/** Submits copies of a body until the validator denies one. Returns how many it accepted. */
function flood(validator: SenderBudgets, body: Uint8Array, source: "client" | "peer" = "client"): number {
  let count = 0;
  while (validator.charge(body, source).status === "charged") expect(++count).toBeLessThan(2_000);
  return count;
}

test("N-650 a participant that floods every validator for a day, with all its keys and across restarts, stays under the documented budget", () => {
  const network = new Network();
  const { ledger } = network;
  const [sessions, machines] = [
    ["s1", "s2", "s3"],
    ["m1", "m2", "m3"],
  ];
  for (const name of sessions) sendOk(ledger, "Cy", sessionGrant(ledger, ledger.id("Cy"), name, 2n * DAY));
  for (const name of machines) sendOk(ledger, "Cy", machineRegistration(ledger, "Cy", name));
  const [cy, staff, appointees] = [new Company(ledger), ["a1", "a2", "a3"], [..."pqrstuvw"]];
  for (const name of staff) cy.appoint("Cy", name, "administrator");
  for (const [index, name] of appointees.entries()) cy.appoint(`a${1 + (index % 3)}`, name, "buyer");
  let stored = 0;
  for (const end = ledger.now + DAY; ledger.now <= end; ledger.wait(HOUR)) {
    // The worst case: every validator has just restarted, and accepts a full burst before any gossip arrives.
    const validators = Array.from({ length: 4 }, () => network.startValidator());
    const sent: Omit<Sent, "time">[] = [];
    for (const by of ["Cy", ...sessions, ...machines, ...staff, ...appointees])
      for (const op of [ORDINARY, sample("pay.transfer"), ESSENTIAL, cy.renewOp("p")]) {
        const body = network.body(by, [op], { bytes: LARGE });
        const count = validators.reduce((sum, it) => sum + flood(it, body), 0);
        sent.push(...Array.from({ length: count }, () => ({ by, ops: [op], bytes: LARGE })));
      }
    ledger.block(sent.map((it, i) => ({ ...it, time: Nanos.of(ledger.now + BigInt(i + 1)) })));
    stored += sent.length * (LARGE + MEASURED_OVERHEAD);
    for (const it of validators) expect(it.check(network.body("Mia", [ORDINARY]))).toBeUndefined();
  }
  expect(stored).toBeGreaterThan(DOCUMENTED_BYTES_PER_DAY / 2);
  expect(stored).toBeLessThan(DOCUMENTED_BYTES_PER_DAY);
});

test("N-650 pending transactions count, and peers may add only a second hour's share", () => {
  const network = new Network();
  const [validator, body] = [network.startValidator(), network.body("Cy", [ORDINARY], { bytes: LARGE })];
  const fromClients = flood(validator, body);
  expect((fromClients * LARGE) / MIB).toBeCloseTo(7.5, 0);
  expect(validator.check(body)).toEqual({ status: "rejected", code: "BUDGET_EXCEEDED" });
  expect(Math.abs(flood(validator, body, "peer") - fromClients)).toBeLessThanOrEqual(1);
});

test("N-650 a used-up budget still allows single payments, and a flood of them leaves half of the reserve", () => {
  const network = new Network();
  const [validator, payment] = [network.startValidator(), sample("pay.transfer")];
  flood(validator, network.body("Cy", [ORDINARY], { bytes: LARGE }));
  const accepted = (...ops: Named[]) => flood(validator, network.body("Cy", ops));
  expect([accepted(payment, payment), accepted(payment, ORDINARY)]).toEqual([0, 0]);
  expect([accepted(payment), accepted(ESSENTIAL)]).toEqual([expect.closeTo(27, -1), expect.closeTo(27, -1)]);
});

test("N-650 a raised budget applies at once, and still counts the bytes that were used", () => {
  const network = new Network();
  const { ledger } = network;
  const validator = network.startValidator();
  const body = () => network.body("Cy", [ORDINARY], { bytes: LARGE });
  // Six hours' share of the default budget.
  ledger.sendAny({ by: "Cy", ops: [ORDINARY], bytes: 48 * MIB });
  expect(flood(validator, body())).toBe(0);
  ledger.plantLimits("Cy", {
    dailyBudgetMiB: 8 * 192,
    stateQuotaMiB: 0,
    quotaOps: 0,
    openObjectsMax: 0,
  });
  expect((flood(validator, body()) * LARGE) / MIB).toBeCloseTo(15, 0);
});

test.each(["Mia", "server", "Cy"])(
  "N-650 L-100 a validator refunds the imports of %s that the allowance paid, and no pending ones",
  (by) => {
    const network = new Network();
    const { ledger } = network;
    const mia = new Company(ledger, "Mia").appoint("Mia", "server", "integration").hire("Cy", "production");
    const validator = network.startValidator();
    const opsOf = (number: string) => [
      { kind: "part.register", parts: [{ number, revision: "", name: "", unit: "pcs" }], currency: "EUR" },
    ];
    for (let i = 0; i < 200; i++) {
      const ops = opsOf(`${i}`);
      expect(validator.charge(network.body(by, ops, { bytes: LARGE }), "client").status).toBe("charged");
      ledger.sendAny({ by, for: by === "Mia" ? undefined : mia.id, ops, bytes: LARGE });
    }
    expect(flood(validator, network.body(by, opsOf("A"), { bytes: LARGE })) * LARGE).toBeLessThan(8 * MIB);
  },
);

test("N-650 L-100 a budget that pending imports have filled accepts transactions again after their execution", () => {
  const network = new Network();
  const parts = [{ number: "A", revision: "", name: "", unit: "pcs" }];
  const ops = [{ kind: "part.register", parts, currency: "EUR" }];
  const [validator, body] = [network.startValidator(), network.body("Mia", ops, { bytes: LARGE })];
  flood(validator, body);
  network.ledger.sendAny({ by: "Mia", ops, bytes: LARGE });
  network.ledger.wait(SECOND);
  expect(validator.check(body)).toBeUndefined();
});

test("N-650 a refund returns the charge", () => {
  const network = new Network();
  const [validator, body] = [network.startValidator(), network.body("Cy", [ORDINARY], { bytes: LARGE })];
  for (let i = 0; i < 200; i++) {
    const charge = validator.charge(body, "client");
    if (charge.status === "charged") charge.refund();
  }
  expect(validator.check(body)).toBeUndefined();
});

test("N-650 a suspended participant has a small budget, and can still withdraw when it is used up", () => {
  const network = new Network();
  change(network.ledger, "Cy", { status: "SUSPENDED" });
  const validator = network.startValidator();
  expect(flood(validator, network.body("Cy", [ORDINARY], { bytes: LARGE })) * LARGE).toBeLessThan(MIB / 2);
  const redeem = sample("pay.redeem");
  const transactions = [[redeem], [redeem, ESSENTIAL], [redeem, ORDINARY], [ORDINARY, redeem]];
  const isAccepted = (body: Uint8Array) => validator.check(body) === undefined;
  expect(transactions.map((ops) => isAccepted(network.body("Cy", ops)))).toEqual([true, true, false, false]);
  const large = Array.from({ length: 64 }, () => sample("file.register"));
  expect(isAccepted(network.body("Cy", large))).toBe(false);
});

test("N-650 all unknown senders share one small budget, and get a retryable error", () => {
  const network = new Network();
  const validator = network.startValidator();
  expect(flood(validator, network.body("nobody", [ORDINARY], { bytes: LARGE })) * LARGE).toBeLessThan(
    MIB / 2,
  );
  expect(validator.check(network.body("nobody else", [ESSENTIAL]))).toEqual({ status: "busy" });
});

test("N-650 transactions outside their validity period are denied, and cost their sender nothing", () => {
  const network = new Network();
  const validator = network.startValidator();
  for (const validFor of [-SECOND, HOUR]) {
    const body = network.body("Cy", [ORDINARY], { bytes: LARGE, validFor });
    for (let i = 0; i < 200; i++)
      expect(validator.charge(body, "peer")).toEqual({ status: "rejected", code: "OUTSIDE_WINDOW" });
  }
  expect(validator.check(network.body("Cy", [ORDINARY]))).toBeUndefined();
});

test("N-650 a jump of the wall clock does not refill a budget", () => {
  const network = new Network();
  const [validator, body] = [network.startValidator(), network.body("Cy", [ORDINARY], { bytes: LARGE })];
  flood(validator, body);
  network.clockError = DAY;
  expect(validator.check(body)).toMatchObject({ code: "BUDGET_EXCEEDED" });
});

test.each([10n, -10n])("N-650 a clock that was wrong by %d years leaves the budgets unchanged", (years) => {
  const network = new Network();
  const [validator, body] = [network.startValidator(), network.body("Cy", [ORDINARY], { bytes: LARGE })];
  network.clockError = years * 365n * DAY;
  expect(validator.charge(body, "client")).toMatchObject({ code: "OUTSIDE_WINDOW" });
  network.clockError = 0n;
  expect(flood(validator, body)).toBe(flood(network.startValidator(), body));
});
