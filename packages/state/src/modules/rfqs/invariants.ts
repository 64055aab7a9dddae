/**
 * What must hold of requests for quotes in every state. For tests and random walks: they read the whole store.
 */
import { bytesToHex, bytesToKey, type Id } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { holds } from "../payments/records.ts";
import { bids, type Rfq, rfqs } from "./records.ts";

/** A name for what is wrong, and where. */
type Violation = string;

export function rfqViolations(reader: Reader): readonly Violation[] {
  const view = viewOf(reader);
  const violations: Violation[] = [];
  const named = new Set<string>();
  for (const [id, rfq] of readAll(reader, rfqs)) {
    for (const bid of rfq.bids) named.add(bytesToKey(bid));
    const faults = [...moneyFaults(view, rfq), ...bidFaults(view, id, rfq)];
    violations.push(...faults.map((it) => `rfq ${bytesToHex(id)}: ${it}`));
  }
  for (const [id, { status, deposit }] of readAll(reader, bids)) {
    const isWaiting = status === "SEALED" || status === "STANDING";
    if (!named.has(bytesToKey(id))) violations.push(`bid ${bytesToHex(id)}: no request knows it`);
    if (isWaiting !== (deposit !== undefined))
      violations.push(`bid ${bytesToHex(id)}: ${status}, and its deposit says otherwise`);
  }
  return violations;
}

function leftOf(view: StateView, hold: Id<"hold"> | undefined): bigint {
  return hold === undefined ? 0n : BigInt(view.get(holds, hold)?.left ?? -1);
}

function isFinal({ status }: Rfq): boolean {
  return status === "AWARDED" || status === "CANCELLED" || status === "FAILED";
}

/** the dearest order that may come of it is paid for, and so is the buyer's word. */
function* moneyFaults(view: StateView, rfq: Rfq): Iterable<Violation> {
  const { agreement, maxUnitPrice, budget, deposit, until } = rfq;
  const { qty, inspectionFee, lines, arbiterFee, bond } = agreement;
  const fees = lines.reduce(
    (sum, { amount }) => sum + BigInt(amount),
    BigInt(inspectionFee) + BigInt(arbiterFee),
  );
  const dearest = BigInt(qty) * BigInt(maxUnitPrice) + fees;
  const [left, word] = [leftOf(view, budget), leftOf(view, deposit)];
  if (left !== (isFinal(rfq) ? 0n : dearest)) yield `its budget has ${left}`;
  if (word !== (isFinal(rfq) ? 0n : BigInt(bond))) yield `its deposit has ${word}`;
  if (isFinal(rfq) !== (until === undefined)) yield `${rfq.status}, and its end says otherwise`;
}

function* bidFaults(view: StateView, id: Id<"rfq">, rfq: Rfq): Iterable<Violation> {
  const { agreement, bidding, status } = rfq;
  const found = rfq.bids.map((bid) => view.get(bids, bid));
  const awarded = found.filter((it) => it?.status === "AWARDED").length;
  if (awarded !== (status === "AWARDED" ? 1 : 0)) yield `${status} with ${awarded} winners`;
  for (const bid of found) {
    if (bid === undefined || bytesToKey(bid.rfq) !== bytesToKey(id)) {
      yield "a bid isn't its own";
      continue;
    }
    const isWaiting = bid.status === "SEALED" || bid.status === "STANDING";
    if (isWaiting && isFinal(rfq)) yield "over, and a bid still waits";
    if (isWaiting && leftOf(view, bid.deposit) !== BigInt(agreement.bond))
      yield "a bid's deposit isn't the bond";
    if (bid.status === "SEALED" && bidding.kind === "open") yield "a sealed bid among open ones";
    if (bid.status === "STANDING" && bid.quote === undefined) yield "a bid stands without a price";
  }
}
