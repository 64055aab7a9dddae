/** State invariants of RFQs. */
import { bytesToHex, bytesToKey, type Id } from "@touchmark/core";
import { holds, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { bids, type Rfq, rfqs } from "../../src/modules/trade/rfq-records.ts";

export function rfqViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations: string[] = [];
  const listed = new Set<string>();
  for (const [id, rfq] of readAll(reader, rfqs)) {
    for (const bid of rfq.bids) listed.add(bytesToKey(bid));
    const faults = [...moneyFaults(view, rfq), ...bidFaults(view, id, rfq)];
    violations.push(...faults.map((it) => `rfq ${bytesToHex(id)}: ${it}`));
  }
  for (const [id, { status, deposit }] of readAll(reader, bids)) {
    const isPending = status === "SEALED" || status === "STANDING";
    if (!listed.has(bytesToKey(id))) violations.push(`bid ${bytesToHex(id)}: not listed by any RFQ`);
    if (isPending !== (deposit !== undefined))
      violations.push(`bid ${bytesToHex(id)}: status ${status} does not match the deposit`);
  }
  return violations;
}

function balanceOf(view: StateView, hold: Id<"hold"> | undefined): bigint {
  return hold === undefined ? 0n : BigInt(view.get(holds, hold)?.left ?? -1);
}

function isFinal({ status }: Rfq): boolean {
  return status === "AWARDED" || status === "CANCELLED" || status === "FAILED";
}

/** the budget covers the most expensive possible order, and the buyer's deposit equals the bond. */
function* moneyFaults(view: StateView, rfq: Rfq): Iterable<string> {
  const { agreement, maxUnitPrice, budget, deposit, until } = rfq;
  const { quantity, inspectionFee, arbiterFee, bond } = agreement;
  const fees = BigInt(inspectionFee) + BigInt(arbiterFee);
  const maxTotal = BigInt(quantity) * BigInt(maxUnitPrice) + fees;
  const [budgetLeft, depositLeft] = [balanceOf(view, budget), balanceOf(view, deposit)];
  if (budgetLeft !== (isFinal(rfq) ? 0n : maxTotal)) yield `unexpected budget balance ${budgetLeft}`;
  if (depositLeft !== (isFinal(rfq) ? 0n : BigInt(bond))) yield `unexpected deposit balance ${depositLeft}`;
  if (isFinal(rfq) !== (until === undefined)) yield `status ${rfq.status} does not match the deadline`;
}

function* bidFaults(view: StateView, id: Id<"rfq">, rfq: Rfq): Iterable<string> {
  const { agreement, bidding, status } = rfq;
  const found = rfq.bids.map((bid) => view.get(bids, bid));
  const awarded = found.filter((it) => it?.status === "AWARDED").length;
  if (awarded !== (status === "AWARDED" ? 1 : 0)) yield `${status} with ${awarded} awarded bids`;
  for (const bid of found) {
    if (bid === undefined || bytesToKey(bid.rfq) !== bytesToKey(id)) {
      yield "a listed bid is missing or belongs to another RFQ";
      continue;
    }
    const isPending = bid.status === "SEALED" || bid.status === "STANDING";
    if (isPending && isFinal(rfq)) yield "ended with a bid still pending";
    if (isPending && balanceOf(view, bid.deposit) !== BigInt(agreement.bond))
      yield "a bid's deposit differs from the bond";
    if (bid.status === "SEALED" && bidding.kind === "open")
      yield "has open bidding but contains a sealed bid";
    if (bid.status === "STANDING" && bid.quote === undefined) yield "a standing bid has no quote";
  }
}
