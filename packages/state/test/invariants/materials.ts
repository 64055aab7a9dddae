/** Lot invariants, for tests and random walks. They scan the whole store. */
import { bytesToHex, bytesToKey, type Id, must } from "@touchmark/core";
import { participants } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { certificates } from "../../src/records/certificates.ts";
import { programmes, usedCapacity } from "../../src/records/certification.ts";
import { type Lot, lotProducers, lots } from "../../src/records/materials.ts";
import { deliveredLots } from "../../src/records/partners.ts";
import { failedSplits } from "../../src/records/recalls.ts";

/** Describes a broken invariant and the record that breaks it. */
type Violation = string;

function addTo(sums: Map<string, bigint>, name: string, quantity: number): void {
  sums.set(name, (sums.get(name) ?? 0n) + BigInt(quantity));
}

/** B-1, B-2: checks the mass balance, the capacity used, and that every reference resolves. */
export function materialViolations(reader: Reader): readonly Violation[] {
  const violations: Violation[] = [];
  /** Per class, unit, programme and batch: the quantity moved out of lots minus the quantity moved into new lots. */
  const inTransit = new Map<string, bigint>();
  const used = new Map<string, bigint>();
  // QU-2: only the failure of an empty lot creates a lot without goods.
  const failed = new Set([...readAll(reader, failedSplits)].map(([, id]) => bytesToKey(id)));
  for (const [id, lot] of readAll(reader, lots)) {
    const name = `lot ${bytesToHex(id)}`;
    const faults = [...balanceFaults(lot), ...statusFaults(lot), ...referenceFaults(reader, id, lot)];
    if (lot.registered === 0 && !failed.has(bytesToKey(id))) faults.push("registered quantity is zero");
    violations.push(...faults.map((it) => `${name}: ${it}`));
    const programme = lot.programme === undefined ? "" : bytesToKey(lot.programme);
    const goods = JSON.stringify([lot.class, lot.unit, programme, lot.batch && bytesToKey(lot.batch)]);
    const outside = viewOf(reader).get(deliveredLots, { company: lot.owner, lot: id })?.quantity ?? 0;
    addTo(inTransit, goods, lot.moved - outside);
    if (lot.parents.length > 0) addTo(inTransit, goods, -lot.registered);
    else if (lot.status !== "WITHDRAWN") addTo(used, programme, lot.registered);
  }
  for (const difference of inTransit.values()) {
    if (difference !== 0n) violations.push(`lots: quantities moved out and moved in differ by ${difference}`);
  }
  for (const [id] of readAll(reader, programmes)) {
    const recorded = viewOf(reader).get(usedCapacity, id) ?? 0;
    const registered = used.get(bytesToKey(id)) ?? 0n;
    if (registered !== BigInt(recorded))
      violations.push(`programme ${bytesToHex(id)}: used is ${recorded} but its lots total ${registered}`);
  }
  return violations;
}

function* balanceFaults(lot: Lot): Iterable<Violation> {
  const { registered, left, reserved, consumed, moved, lost } = lot;
  const sum = BigInt(left) + BigInt(consumed) + BigInt(moved) + BigInt(lost) + BigInt(lot.reversed ?? 0);
  if (sum !== BigInt(registered)) yield `${registered} registered but ${sum} accounted for`;
  if (reserved > left) yield `${reserved} reserved but only ${left} left`;
}

function* statusFaults(lot: Lot): Iterable<Violation> {
  const { status, left, registered, reserved, parents, transferred } = lot;
  if ((status === "EXHAUSTED") !== (left === 0)) yield `is ${status} with ${left} left`;
  if (reserved > 0 && !["OPEN", "BLOCKED", "QUARANTINED"].includes(status))
    yield `is ${status} but has reservations`;
  const isUnused = left === registered && parents.length === 0 && !transferred;
  if (status === "WITHDRAWN" && !isUnused) yield "is withdrawn but was already used";
  const keepsStatus = ["EXHAUSTED", "QUARANTINED", "IN_TRANSIT"].includes(status);
  if ((status === "BLOCKED") !== (lot.isBlocked && !keepsStatus))
    yield `is ${status}, which contradicts isBlocked`;
  if (lot.isBlocked && lot.programme === undefined) yield "is blocked but has no programme";
}

function* referenceFaults(reader: Reader, key: Id<"lot">, lot: Lot): Iterable<Violation> {
  const view = viewOf(reader);
  for (const id of [lot.owner, ...must(view.get(lotProducers, key), "the producers of a lot")])
    if (view.get(participants, id) === undefined) yield "owner or producer does not exist";
  for (const id of lot.parents) if (view.get(lots, id) === undefined) yield "parent does not exist";
  for (const id of lot.certificates)
    if (view.get(certificates, id)?.verdict !== "PASS") yield "lists a certificate whose verdict is not PASS";
  if (lot.programme === undefined) return;
  const programme = view.get(programmes, lot.programme);
  if (programme === undefined) yield "programme does not exist";
  else if (programme.class !== lot.class || programme.unit !== lot.unit)
    yield "class or unit differs from its programme";
}
