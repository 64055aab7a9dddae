import { addNanos, bytesToHex, DAY, Duration, type Id, must, Nanos, Quantity } from "@touchmark/core";
import { accountUsage, readAll, type StateView } from "@touchmark/engine";
import { type Account, accountOf, plantAccount } from "@touchmark/engine/testing";
import { expect } from "vitest";
import { idIn } from "../../../../engine/test/modules/identity/world.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import {
  accreditations,
  assessors,
  programmes,
  standards,
  usedCapacity,
} from "../../../src/records/certification.ts";
import { lots } from "../../../src/records/materials.ts";
import { certificationViolations } from "../../invariants/certification.ts";
import { materialViolations } from "../../invariants/materials.ts";
import { codeOf, type Ledger, type LedgerOptions } from "../../support/ledger.ts";
import { expectMoneyConserved, fundedLedger } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";

export { idIn, plantRole } from "../../../../engine/test/modules/identity/world.ts";

export function quantity(value: number): Quantity {
  return Quantity.of(value);
}

export function nanos(value: bigint): Nanos {
  return Nanos.of(value);
}

/** Writes participant fields directly, bypassing the identity module. */
export function plantParticipant(
  ledger: Ledger,
  name: string,
  changes: (record: Account) => Partial<Account>,
): void {
  plantAccount(ledger, ledger.id(name), changes(participantOf(ledger, name)));
}

export function participantOf(ledger: Ledger, name: string): Account {
  return accountOf(ledger.view, ledger.id(name));
}

/** Gives both participants the same legal digest. */
export function plantSameLegalEntity(ledger: Ledger, name: string, other: string): void {
  const legalDigest = must(participantOf(ledger, other), other).legalDigest;
  plantParticipant(ledger, name, () => ({ legalDigest }));
}

/** each of the companies appoints each of the named assessors. */
function plantAssessors(ledger: Ledger, companies: readonly string[], names: readonly string[]): void {
  const pairs = companies.flatMap((company) =>
    names.map((name) => ({ company: ledger.id(company), assessor: ledger.id(name) })),
  );
  ledger.plantAll(assessors, pairs, { appointedAt: Nanos.of(0n), dismissedAt: undefined });
}

export const REASON = digestOf("reason");
export const YEAR = 365n * DAY;

/**
 * A ledger with one standard published by Std. Cert and Cert2 are accredited as certifiers, Aud and Ivo as
 * auditors, and Otto as a laboratory. Sue, Mia, Max and Ada have appointed them all.
 * Methods ending in `Op` build an operation without sending it.
 */
export class CertificationWorld {
  readonly ledger: Ledger;
  readonly standard: Id<"stnd">;
  readonly accreditations: Readonly<Record<string, Id<"accr">>>;

  constructor(options: LedgerOptions = {}) {
    this.ledger = fundedLedger({ Mia: 10_000, Cy: 10_000 }, options);
    this.standard = this.publish("ISO 9001");
    this.accreditations = {
      Cert: this.accredit("Cert", "certifier"),
      Cert2: this.accredit("Cert2", "certifier"),
      Aud: this.accredit("Aud", "auditor"),
      Ivo: this.accredit("Ivo", "auditor"),
      Otto: this.accredit("Otto", "lab"),
    };
    plantAssessors(this.ledger, ["Sue", "Mia", "Max", "Ada"], Object.keys(this.accreditations));
  }

  get view(): StateView {
    return this.ledger.view;
  }

  after(duration: bigint): Nanos {
    return addNanos(this.ledger.now, Duration.of(duration));
  }

  publish(code: string, auditMaxAge: bigint = 180n * DAY): Id<"stnd"> {
    const op = {
      kind: "standard.publish",
      code,
      version: 2015,
      digest: digestOf(code),
      auditMaxAge: Duration.of(auditMaxAge),
    } as const;
    return idIn(this.ledger.send("Std", op), "standard.published", "stnd", "standard");
  }

  grantOp(holder: string, office: "certifier" | "auditor" | "lab", until = this.after(3n * YEAR)) {
    const { standard, ledger } = this;
    return { kind: "accreditation.grant", standard, holder: ledger.id(holder), office, until } as const;
  }

  accredit(holder: string, office: "certifier" | "auditor" | "lab", until?: Nanos): Id<"accr"> {
    const receipt = this.ledger.send("Std", this.grantOp(holder, office, until));
    return idIn(receipt, "accreditation.granted", "accr", "accreditation");
  }

  assessorOp(action: "appoint" | "dismiss", name: string) {
    return { kind: `assessor.${action}`, assessor: this.ledger.id(name) } as const;
  }

  dismiss(company: string, name: string): void {
    expect(this.code(company, this.assessorOp("dismiss", name))).toBe("ok");
  }

  revokeAccreditation(holder: string): void {
    const accreditation = must(this.accreditations[holder], holder);
    expect(this.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
  }

  applyOp(
    changes: { capacity?: number; from?: Nanos; to?: Nanos; class?: string; standard?: Id<"stnd"> } = {},
  ) {
    const { capacity = 1_000, from = this.ledger.now, to = this.after(YEAR) } = changes;
    const { class: name = "PA12", standard = this.standard } = changes;
    const goods = { class: name, unit: "mg", capacity: quantity(capacity) };
    return { kind: "programme.apply", standard, ...goods, from, to } as const;
  }

  apply(changes: Parameters<CertificationWorld["applyOp"]>[0] = {}, by = "Sue"): Id<"prog"> {
    const receipt = this.ledger.send(by, this.applyOp(changes));
    return idIn(receipt, "programme.applied", "prog", "programme");
  }

  auditOp(programme: Id<"prog">, verdict: "PASS" | "FAIL" = "PASS") {
    return { kind: "audit.record", programme, verdict, digest: digestOf("findings") } as const;
  }

  audit(programme: Id<"prog">, by = "Aud", verdict: "PASS" | "FAIL" = "PASS"): Id<"audt"> {
    return idIn(this.ledger.send(by, this.auditOp(programme, verdict)), "audit.recorded", "audt", "audit");
  }

  /** Creates an active programme, audited by Aud and certified by Cert. */
  programme(changes: Parameters<CertificationWorld["applyOp"]>[0] = {}, by = "Sue"): Id<"prog"> {
    const programme = this.apply(changes, by);
    const audit = this.audit(programme);
    expect(this.code("Cert", { kind: "programme.certify", programme, audit })).toBe("ok");
    return programme;
  }

  programmeRecord(id: Id<"prog">) {
    return {
      ...must(this.view.get(programmes, id), "a programme"),
      used: this.view.get(usedCapacity, id) ?? 0,
    };
  }

  registerOp(count: number, changes: { programme?: Id<"prog">; class?: string; bestBefore?: Nanos } = {}) {
    const { programme, class: name = "PA12", bestBefore } = changes;
    const { now } = this.ledger;
    const digest = digestOf("analysis");
    const goods = { class: name, unit: "mg", quantity: quantity(count), programme };
    return { kind: "lot.register", ...goods, producedAt: now, bestBefore, digest } as const;
  }

  register(
    count: number,
    changes: Parameters<CertificationWorld["registerOp"]>[1] = {},
    by = "Sue",
  ): Id<"lot"> {
    const receipt = this.ledger.send(by, this.registerOp(count, changes));
    return idIn(receipt, "lot.registered", "lot", "lot");
  }

  certificateOp(lot: Id<"lot">, verdict: "PASS" | "FAIL" = "PASS", until?: Nanos) {
    const subject = { kind: "lot", id: lot } as const;
    const values = [{ code: "melt", value: 178, unit: "C" }];
    const { standard } = this;
    const digest = digestOf("report");
    return {
      kind: "certificate.issue",
      subject,
      standard,
      verdict,
      values,
      encryptionKey: undefined,
      digest,
      until,
    } as const;
  }

  issue(lot: Id<"lot">, verdict: "PASS" | "FAIL" = "PASS", by = "Otto", until?: Nanos): Id<"cert"> {
    const receipt = this.ledger.send(by, this.certificateOp(lot, verdict, until));
    return idIn(receipt, "certificate.issued", "cert", "certificate");
  }

  /** Creates an accepted delegation with a spending limit in EUR. */
  delegate(
    from: string,
    to: string,
    ops: readonly number[],
    objects?: readonly Uint8Array[],
    limit = 0,
  ): void {
    const { ledger } = this;
    const limits = limit === 0 ? [] : [{ currency: "EUR", left: limit }];
    const scope = { ops, objects, limits, until: this.after(30n * DAY) };
    const offered = ledger.send(from, { kind: "delegation.offer", to: ledger.id(to), ...scope });
    const delegation = idIn(offered, "delegation.offered", "dlgt", "delegation");
    const accept = { kind: "delegation.accept", from: ledger.id(from), delegation } as const;
    expect(this.code(to, accept)).toBe("ok");
  }

  code(by: string, ...ops: Parameters<Ledger["send"]>[1][]): string {
    return codeOf(this.ledger.send(by, ...ops));
  }

  /** Like `code`, at the given consensus time. */
  codeAt(time: Nanos, by: string, op: Parameters<Ledger["send"]>[1]): string {
    return codeOf(this.ledger.sendAny({ by, ops: [op], time }));
  }

  /** Asserts, B-1, B-2 and L-22, and that no timer was refused (L-10). */
  expectInvariants(): void {
    expect(certificationViolations(this.ledger.store)).toEqual([]);
    expect(materialViolations(this.ledger.store)).toEqual([]);
    expectMoneyConserved(this.ledger);
    this.expectOpenObjectCounts();
    const timers = this.ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }

  /** Asserts that `openObjects` equals each participant's live accreditations, programmes and lots. */
  private expectOpenObjectCounts(): void {
    const { store } = this.ledger;
    const counts = new Map<string, number>();
    const add = (id: Uint8Array) => counts.set(bytesToHex(id), (counts.get(bytesToHex(id)) ?? 0) + 1);
    for (const [, it] of readAll(store, accreditations)) {
      const { body } = must(this.view.get(standards, it.standard), "a standard");
      if (it.status === "ACTIVE" || it.status === "SUSPENDED") add(body);
    }
    for (const [, it] of readAll(store, programmes)) {
      if (["APPLIED", "ACTIVE", "SUSPENDED"].includes(it.status)) add(it.producer);
    }
    for (const [, it] of readAll(store, lots)) {
      if (["OPEN", "IN_TRANSIT", "BLOCKED"].includes(it.status)) add(it.owner);
    }
    for (const [, it] of readAll(store, shipments)) if (it.endedAt === undefined) add(it.sender);
    const open = [...readAll(store, accountUsage)].filter(([, it]) => it.openObjects > 0);
    expect(new Map(open.map(([id, it]) => [bytesToHex(id), it.openObjects]))).toEqual(counts);
  }
}
