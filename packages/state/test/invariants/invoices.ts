/** State invariants of invoices and receivables (FI-4, FI-7 to FI-11). */
import { bytesToHex, bytesToKey, equalBytes, type Id, must } from "@touchmark/core";
import { holds, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  creditRecords,
  type Invoice,
  invoices,
  type Receivable,
  receivables,
} from "../../src/records/finance.ts";

function isOwed({ status }: Invoice): boolean {
  return status === "OPEN" || status === "DEFAULTED";
}

function* invoiceFaults(view: StateView, id: Id<"inv">, invoice: Invoice): Iterable<string> {
  const parts = invoice.receivables.map((it) => must(view.get(receivables, it), "a receivable"));
  const total = (field: "amount" | "unpaid" | "interest" | "paid" | "partsMax") =>
    parts.reduce((sum, it) => sum + it[field], 0);
  for (const field of ["amount", "unpaid", "interest", "paid"] as const)
    if (total(field) !== invoice[field])
      yield `${field} is ${invoice[field]}, but its parts have ${total(field)}`;
  if (total("partsMax") !== 32) yield `can have ${total("partsMax")} parts`;
  if (!parts.every((it) => equalBytes(it.invoice, id))) yield "lists a receivable of another invoice";
  const { status, pool, pooled, unpaid, amount, recourseUntil } = invoice;
  if (isOwed(invoice) !== unpaid > 0) yield `is ${status} with ${unpaid} unpaid`;
  if (((pool && view.get(holds, pool)?.left) ?? 0) !== pooled) yield "the pool differs from its hold";
  if (pooled > 0 && (status !== "OPEN" || pooled >= amount)) yield "keeps money that it should have paid out";
  if (status === "OPEN" && (unpaid !== amount || invoice.paid > 0)) yield "was paid out before maturity";
  if (status === "PAID" && invoice.paid < amount) yield "is PAID with less than its face value";
  const hasRecourse = parts.some((it) => it.recourse !== undefined || it.pledge?.hasRecourse === true);
  if (hasRecourse && status !== "OPEN" && recourseUntil === undefined)
    yield "binds a seller without a deadline";
  for (const part of parts) yield* receivableFaults(part);
}

function* receivableFaults({
  status,
  unpaid,
  interest,
  offer,
  pledge,
  recourse,
}: Receivable): Iterable<string> {
  if ((status === "OPEN") !== unpaid > 0) yield `a receivable is ${status} with ${unpaid} unpaid`;
  if (offer !== undefined && pledge !== undefined) yield "a pledged receivable is on offer";
  if (pledge !== undefined && (pledge.owed === 0 || pledge.owed > unpaid)) yield "a pledge is not covered";
  if (status !== "OPEN" && (interest > 0 || (offer ?? pledge ?? recourse) !== undefined))
    yield "a closed receivable still has a claim";
}

export function invoiceViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const [allInvoices, records] = [[...readAll(reader, invoices)], [...readAll(reader, creditRecords)]];
  const labelled = (id: Uint8Array, faults: Iterable<string>) =>
    [...faults].map((it) => `${bytesToHex(id)}: ${it}`);
  const listed = allInvoices.flatMap(([, it]) => it.receivables.map(bytesToKey));
  const isListedOnce =
    new Set(listed).size === listed.length && listed.length === [...readAll(reader, receivables)].length;
  const overdue = allInvoices.flatMap(([, it]) => (it.status === "DEFAULTED" ? [bytesToKey(it.debtor)] : []));
  const recorded = records.flatMap(([id, it]) => Array.from({ length: it.overdue }, () => bytesToKey(id)));
  return [
    ...allInvoices.flatMap(([id, it]) => labelled(id, invoiceFaults(view, id, it))),
    ...(isListedOnce ? [] : ["a receivable is not in exactly one invoice"]),
    ...(overdue.sort().join() === recorded.sort().join() ? [] : ["the credit records miscount defaults"]),
  ];
}

/** I-12: one entry for each record that keeps a participant's account open. */
export function* invoiceDependents(reader: Reader): Iterable<Id<"acct">> {
  for (const [, it] of readAll(reader, invoices)) if (isOwed(it)) yield it.debtor;
  for (const [, { status, holder, pledge, recourse }] of readAll(reader, receivables)) {
    const parties = [holder, pledge?.financier, recourse].filter((it) => it !== undefined);
    if (status === "OPEN") yield* new Map(parties.map((it) => [bytesToKey(it), it])).values();
  }
}
