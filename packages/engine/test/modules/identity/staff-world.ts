import { DAY, Duration, encode, type Id, MINUTE, type Nanos } from "@touchmark/core";
import {
  type GoodsEffectName,
  type Named,
  type Receipt,
  requestedOperations,
  type StaffRole,
} from "@touchmark/engine";
import { expect } from "vitest";
import { codeOf, type TestChain } from "../../support/chain.ts";
import { amount } from "../../support/money.ts";
import { keyOf } from "../../support/parties.ts";
import { idIn, later, proofOf, sendOk } from "./world.ts";

export const BOUNDS = {
  roles: ["finance", "buyer"],
  peopleMax: 3,
  cap: { currency: "EUR", amount: amount(100) },
} as const;

/** The staff of a company. Limits are in minor units of EUR per day. */
export class Company {
  readonly ledger: TestChain;
  readonly id: Id<"acct">;
  private readonly name: string;

  constructor(ledger: TestChain, name = "Cy") {
    this.name = name;
    this.ledger = ledger;
    this.id = ledger.id(this.name);
  }

  inviteOp(name: string, role: StaffRole, limit?: number) {
    return { kind: "delegation.invite", to: this.ledger.id(name), ...this.terms(role, limit) } as const;
  }

  updateOp(name: string, role: StaffRole, limit?: number) {
    return { ...this.inviteOp(name, role, limit), kind: "delegation.update" } as const;
  }

  dismissOp(name: string) {
    return { kind: "delegation.dismiss", to: this.ledger.id(name) } as const;
  }

  /** A managed account has the name of its first key. */
  appointOp(name: string, role: StaffRole, limit?: number) {
    const terms = this.terms(role, limit);
    return { kind: "delegation.appoint", ...terms, ...this.device(name), keyUntil: terms.until } as const;
  }

  appoint(by: string, name: string, role: StaffRole, limit?: number): this {
    expect(this.code(by, this.appointOp(name, role, limit))).toBe("ok");
    return this;
  }

  addDeviceOp(name: string, key: string) {
    const until = later(this.ledger, DAY);
    return { kind: "delegation.addDevice", to: this.ledger.id(name), ...this.device(key), until } as const;
  }

  renewOp(...names: readonly string[]) {
    return {
      kind: "delegation.renewDevices",
      keys: names.map(keyOf),
      until: later(this.ledger, 15n * MINUTE),
    } as const;
  }

  private device(name: string) {
    return { key: keyOf(name), proof: proofOf(this.ledger, "device", name, this.id) };
  }

  private terms(role: StaffRole, limit?: number) {
    return {
      roles: [role],
      administers: role === "administrator" ? BOUNDS : undefined,
      limit: limit === undefined ? undefined : { currency: "EUR", amount: amount(limit) },
      period: Duration.of(DAY),
      until: later(this.ledger, 365n * DAY),
    } as const;
  }

  hire(name: string, role: StaffRole, limit?: number): this {
    const offered = this.ledger.send(this.name, this.inviteOp(name, role, limit));
    const delegation = idIn(offered, "delegation.offered", "dlgt", "delegation");
    sendOk(this.ledger, name, { kind: "delegation.accept", from: this.id, delegation });
    return this;
  }

  /** Replaces the member's terms, and grants these effects outright. */
  allow(name: string, role: StaffRole, effects: readonly GoodsEffectName[], limit?: number): this {
    const grants = effects.map((effect) => ({ effect, daily: undefined }));
    expect(this.code(this.name, { ...this.updateOp(name, role, limit), grants })).toBe("ok");
    return this;
  }

  remove(name: string): this {
    sendOk(this.ledger, this.name, { kind: "delegation.revoke", from: this.id, to: this.ledger.id(name) });
    return this;
  }

  /** The company's own key sends directly, and every other key for the company. */
  send(by: string, ops: readonly Named[], time?: Nanos): Receipt {
    return this.ledger.sendAny({
      by,
      for: by === this.name ? undefined : this.id,
      ops,
      ...(time && { time }),
    });
  }

  code(by: string, ...ops: readonly Named[]): string {
    return codeOf(this.send(by, ops));
  }

  pay(value: number, to = "Max") {
    return { kind: "pay.transfer", to: this.ledger.id(to), currency: "EUR", amount: amount(value) } as const;
  }

  requestOp(cost: number | undefined, ...ops: readonly Named[]) {
    return {
      kind: "approval.request",
      operations: encode(requestedOperations(this.ledger.registry), ops),
      cost: cost === undefined ? undefined : { currency: "EUR", amount: amount(cost) },
    } as const;
  }

  /** Returns the operation that approves the request. */
  request(by: string, cost: number | undefined, ...ops: readonly Named[]) {
    const receipt = this.send(by, [this.requestOp(cost, ...ops)]);
    const approval = idIn(receipt, "approval.requested", "aprq", "approval");
    return { kind: "approval.approve", approval } as const;
  }
}
