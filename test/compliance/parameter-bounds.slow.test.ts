/** L-17: no legal vote locks users out, or blocks the proposal that undoes it. */
import { DEFAULT_VALIDITY } from "@touchmark/client";
import { addNanos, Duration, HOUR, must, SECOND } from "@touchmark/core";
import { openedBy, proposalOf, statusOf } from "@touchmark/engine/testing";
import {
  type Action,
  accountUsage,
  type Op,
  PARAMETER_NAMES,
  type ParameterName,
  parameterOf,
  stateUsage,
  usageOf,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { later } from "../../packages/state/test/modules/identity/world.ts";
import { VALIDATORS } from "../../packages/state/test/support/genesis.ts";
import { codeOf, type Ledger } from "../../packages/state/test/support/ledger.ts";
import { amount, fundedLedger } from "../../packages/state/test/support/money.ts";

const CLOCK_ERROR = 5n * SECOND;
const SETTABLE = PARAMETER_NAMES.filter((it) => parameterOf(it).by === "params.set");

/** Signs as the SDK does, on a host whose clock is a little ahead. */
function send(ledger: Ledger, by: string, op: Op) {
  ledger.wait(20n * SECOND);
  const at = later(ledger, CLOCK_ERROR);
  return ledger.sendAny({ by, ops: [op], at, validUntil: addNanos(at, DEFAULT_VALIDITY) });
}

function set(ledger: Ledger, name: ParameterName, bound: "min" | "max" | "defaultValue"): string {
  const { number, [bound]: value } = parameterOf(name);
  const action: Action = {
    kind: "params.set",
    parameter: number,
    value:
      typeof value === "number" ? { kind: "number", value } : { kind: "duration", value: Duration.of(value) },
  };
  const receipt = send(ledger, "Reg", { kind: "proposal.open", action, closesAt: later(ledger, HOUR) });
  if (receipt.refusal !== undefined) return codeOf(receipt);
  const proposal = openedBy(receipt);
  for (const by of ["Reg2", "Cert"]) send(ledger, by, { kind: "proposal.vote", proposal, approves: true });
  ledger.wait(must(proposalOf(ledger, proposal).executesAt, "a passed proposal") - ledger.now);
  return statusOf(ledger, proposal);
}

/** The operators have more open records and state than the lowest limits allow. */
function busyLedger(): Ledger {
  const ledger = fundedLedger({ Mia: 1_000 });
  for (const account of VALIDATORS.map((it) => ledger.id(it))) {
    ledger.plant(accountUsage, account, { ...usageOf(ledger.view, account), openObjects: 5_000 });
    ledger.plant(stateUsage, { account }, 500 * 2 ** 20);
  }
  return ledger;
}

function expectReversible(names: readonly ParameterName[], bound: "min" | "max"): void {
  const ledger = busyLedger();
  for (const name of names)
    expect(["EXECUTED", "PARAMETERS_CONFLICT"], name).toContain(set(ledger, name, bound));
  const payment = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(codeOf(send(ledger, "Mia", payment))).toBe("ok");
  for (const name of names.toReversed()) expect(set(ledger, name, "defaultValue"), name).toBe("EXECUTED");
}

test.each(["window", "skew", "openObjectsMax"] as const)(
  "L-17 with %s at its minimum, users can pay and a vote can undo it",
  (name) => expectReversible([name], "min"),
);

test.each(["min", "max"] as const)(
  "L-17 with every parameter at its %s, users can pay and votes can undo it",
  (bound) => expectReversible(SETTABLE, bound),
);
