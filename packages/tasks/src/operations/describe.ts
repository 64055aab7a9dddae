/**
 * Puts operations into the words that a person reads before signing them. An approver has only this text and the lines
 * that `describeApproval` adds to decide a staff member's request. Dry runs and the web app's review use it too.
 *
 * There are two kinds of summary. A task writes its own, from its input. The summaries here are derived from the
 * operations, so they need no task: each has a title, lines for the fields, and warnings. `completeSummaries` combines
 * the two, by adding the operations whose quantities a task's own summary leaves out.
 *
 * The person who wrote the operations, and the node, may both want to mislead the reader. So these rules must hold:
 *
 * - Names, units and currencies come from the operations and from proven records, never from a form or a node's index.
 *   Some text is still another party's choice, such as a reference or a batch number in a packing list. The reasons for
 *   a warning come from the node, and a managed account's name from the option `staffName`.
 * - Titles, values and warnings pass through `printable`, and free text in a title is quoted unless it is one word.
 *   Otherwise that text could imitate another line, or the words around it.
 * - A record that is private or missing does not make the description fail, because an approver must still be able to
 *   reject the request. Its name becomes a short id, and a quantity or amount that depends on it adds a warning.
 * - Where an absent field removes something, such as a price, it must be in `DECISIVE_FIELDS` to be shown at all.
 */

import { operationPurpose, printable } from "@touchmark/client/text";
import { must, Quantity, type Shape } from "@touchmark/core";
import { type Op, type ProofPurpose, registry } from "@touchmark/state";
import { withRequested } from "../records/used-goods.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Summary, SummaryLine } from "../runtime/summary.ts";
import { readPackingList } from "../shared/purchasing/packing-list.ts";
import { readableLines, totalsOf } from "../shared/purchasing/purchase-lines.ts";
import { withBatchCounts } from "./counts.ts";
import { type FieldLine, type FieldOptions, FieldWriter } from "./fields.ts";
import { idsIn, itemGoods, type OpNamed, scopeOf, unitOf } from "./scope.ts";
import { quoted, Subjects, unlessUnreadable, withBatch } from "./subjects.ts";
import { declaredTitle, operationTitle } from "./titles.ts";
import { acceptedItems, allWarnings, expiryWarnings } from "./warnings.ts";

export interface OperationSummary extends Summary {
  readonly warnings: readonly string[];
  /** Each quantity in the title and the lines, such as "2.5 kg". */
  readonly quantities: readonly string[];
}

interface DescribeOptions extends FieldOptions {
  /** Also warns of recalls and failed inspections. A task's own summary has these already. */
  readonly checksMarks?: boolean;
}

type FieldsInBraces<Title> = Title extends `${string}{${infer Name}}${infer Rest}`
  ? Name | FieldsInBraces<Rest>
  : never;

/** A title compiles only if each name in braces is a field of its operation. */
function checkedTitles<const Titles extends Readonly<Record<string, string>>>(
  titles: Titles & {
    readonly [Kind in keyof Titles]: Kind extends Op["kind"]
      ? FieldsInBraces<Titles[Kind]> extends keyof OpNamed<Kind>
        ? unknown
        : never
      : never;
  },
): Readonly<Record<string, string>> {
  return titles;
}

/** These replace the operation's title where its fields are known. A field in braces then gets no line. */
const TITLES_WITH_FIELDS = checkedTitles({
  "batch.reverse": "Reverse {quantity}",
  "credit.issue": "Issue the credit note {reference}",
  "delivery.send": "Despatch {reference} to {partner}",
  "file.grant": "Let {grantee} read the file {file}",
  "invoice.pay": "Pay up to {amount} of an invoice",
  "job.amend": "Correct the inputs of {job}",
  "lot.count": "Count {quantity}",
  "lot.lose": "Write off {quantity}",
  "lot.quarantine": "Put {lot} in quarantine",
  "lot.register": "Add {quantity} to stock",
  "lot.release": "Release {lot} from quarantine",
  "lot.restore": "Return {quantity} to stock",
  "lot.split": "Split {lot}",
  "order.confirm": "Confirm the delivery of {order}, which pays the maker",
  "part.setBill": "Set the bill of materials of {version}",
  "pay.hold": "Set aside {amount} for {payee}, which {releaser} can pay out",
  "pay.transfer": "Pay {amount} to {to}",
  "purchase.create": "Place the purchase order {reference}",
  "purchase.propose": "Change the purchase order {purchase}",
  "purchase.receive": "Receive goods of {purchase}",
  "shipment.adjust": "Return or correct the goods of {shipment}",
  "shipment.despatch": "Despatch {reference} to {receiver}",
  "shipment.receive": "Receive {shipment}",
});

/** Without this field, the operation removes something or gives it away. */
const DECISIVE_FIELDS: Readonly<Record<string, string>> = {
  "design.offer": "price",
  "file.restrict": "restriction",
  "file.setFee": "fee",
  "purchase.propose": "change",
  "unit.offer": "price",
} satisfies { readonly [Kind in Op["kind"]]?: keyof OpNamed<Kind> };

const SHORT_ID = /\b[a-z]{3,4}1[a-z\d]{8}\b/;
const INCOMPLETE = "A record could not be read, so a unit or a currency is unknown.";

function titleOf(op: Op, { notes }: FieldOptions): string {
  if (op.kind === "file.register") {
    return `Your ${notes?.size ? "text" : "file"} is ${op.encryption ? "stored encrypted" : "published. Anyone can read it"}`;
  }
  return TITLES_WITH_FIELDS[op.kind] ?? operationTitle(op.kind);
}

async function receivedLines(
  subjects: Subjects,
  writer: FieldWriter,
  op: Parameters<typeof acceptedItems>[1],
) {
  const { shipment, items } = await acceptedItems(subjects.client, op);
  // The sender controls this file, which adds only the batch numbers.
  const packing = await readPackingList(subjects.client, shipment).catch(() => undefined);
  const lines: FieldLine[] = [];
  for (const [at, { item, accepted }] of items.entries()) {
    const name = withBatch((await itemGoods(subjects, item)).name, packing?.items[at]?.batch);
    const label = items.length > 1 ? `accepted ${at + 1}` : "accepted";
    lines.push({ name: "accepted", label, value: `${writer.quantity(accepted, item.unit)} of ${name}` });
  }
  return lines;
}

/** The operation's fields, with the goods and prices that it names only through another record. */
async function linesOf(subjects: Subjects, writer: FieldWriter, op: Op): Promise<readonly FieldLine[]> {
  const scopeFor = (value: object) => must(scopeOf(registry.operationSchema.shape, value), "an operation");
  const proposed = op.kind === "purchase.propose" && op.change;
  const terms = op.kind === "purchase.create" ? op : proposed;
  if (terms) {
    // The requester controls the document with hidden prices. If it is damaged, the total is unknown.
    const lines = await readableLines(subjects.client, terms).catch(() => terms.lines);
    const scope = scopeFor(terms === op ? { ...op, lines } : { ...op, change: { ...terms, lines } });
    const totals = totalsOf(lines, await writer.currency(scope)).map(({ label, value }) => ({
      name: "total",
      label: label.replace(/^./, (it) => it.toLowerCase()),
      value,
    }));
    return [...(await writer.lines(scope)), ...totals];
  }

  const fields = await writer.lines(scopeFor(op));
  if (op.kind === "lot.count" && op.quantity !== op.recorded) {
    const size = writer.quantity(Math.abs(op.quantity - op.recorded), await unitOf(subjects, scopeFor(op)));
    const value = `${size} ${op.quantity < op.recorded ? "less" : "more"}`;
    return [...fields, { name: "difference", label: "difference", value }];
  }
  if (op.kind !== "shipment.receive") return fields;

  const received = await unlessUnreadable(receivedLines(subjects, writer, op));
  writer.hasGaps ||= received === undefined;
  return [...(received ?? []), ...fields];
}

const SCAN_VERBS: Readonly<Record<ProofPurpose["kind"], string>> = {
  check: "Check",
  activate: "Activate",
  receive: "Confirm that you have received",
};

/** The challenge and the chip's response mean nothing to a person. */
async function describeScan(subjects: Subjects, { seal, purpose }: Extract<Op, { kind: "seal.prove" }>) {
  const unit = (await subjects.record("seal", seal))?.unit;
  const name =
    unit !== undefined
      ? `the seal of ${await subjects.name("unit", unit)}`
      : await subjects.name("seal", seal);
  return { title: printable(`${SCAN_VERBS[purpose.kind]} ${name}`), lines: [], warnings: [], quantities: [] };
}

async function describe(subjects: Subjects, op: Op, options: DescribeOptions): Promise<OperationSummary> {
  if (op.kind === "seal.prove" && !options.isComplete) return await describeScan(subjects, op);

  const writer = new FieldWriter(subjects, options);
  const hasOnlyTitle = !options.isComplete && ["approval.request", "file.register"].includes(op.kind);
  const lines = hasOnlyTitle ? [] : [...(await linesOf(subjects, writer, op))];
  const values: Readonly<Record<string, unknown>> = op;
  const decisive = DECISIVE_FIELDS[op.kind];
  if (decisive !== undefined && values[decisive] === undefined) {
    lines.push({ name: decisive, label: decisive, value: "none" });
  }

  const title = titleOf(op, options).replaceAll(/\{(\w+)\}/g, (_, name) => {
    // A field that the title shows needs no line of its own.
    const at = lines.findIndex((it) => it.name === name);
    const [line] = at < 0 ? [] : lines.splice(at, 1);
    const value = line?.value ?? "";
    return typeof values[name] === "string" ? quoted(value) : value;
  });

  const findWarnings = options.checksMarks ? allWarnings : expiryWarnings;
  const warnings = [...(writer.hasGaps ? [INCOMPLETE] : []), ...(await findWarnings(subjects, op))];

  // Only the description says what a custom module's operation does.
  const isCustom = declaredTitle(op.kind) === undefined;
  return {
    title: printable(title),
    ...(isCustom && { notes: [printable(`${operationPurpose(op.kind)}.`)] }),
    lines: lines.map(({ label, value }) => ({
      label: label.replace(/^./, (it) => it.toUpperCase()),
      value: printable(value),
    })),
    warnings: [...new Set(warnings)].map(printable),
    quantities: writer.quantities,
  };
}

/** One summary for each operation, and for each one inside a request for approval. */
export async function describeOperations(
  client: TaskClient,
  ops: readonly Op[],
  options: DescribeOptions = {},
): Promise<readonly OperationSummary[]> {
  const all = withRequested(ops);
  const subjects = new Subjects(client, all);
  const summaries: OperationSummary[] = [];
  for (const op of all) summaries.push(await describe(subjects, op, options));
  return summaries;
}

/** The lines of several operations in one list. Each operation starts with its title, under this label. */
export function joinLines(summaries: readonly Summary[], label: string): readonly SummaryLine[] {
  return summaries.flatMap(({ title, lines }) => [{ label, value: title }, ...lines]);
}

function hasQuantity(shape: Shape): boolean {
  if (shape.kind === "optional" || shape.kind === "list") return hasQuantity(shape.of);
  const objects =
    shape.kind === "variant" ? Object.values(shape.kinds) : shape.kind === "tuple" && [shape.fields];
  return objects ? objects.flatMap(Object.values).some(hasQuantity) : shape === Quantity.schema.shape;
}

function handlesGoods(op: Op): boolean {
  return Object.values(scopeOf(registry.operationSchema.shape, op)?.shapes ?? {}).some(hasQuantity);
}

/** In either notation, such as "1200pcs" or "1,200 pcs". */
const QUANTITY = /(?:\d{1,3},(?=\d{3}))*[\d.]+\s?\p{L}+/gu;

function mentionsAll(summaries: readonly Summary[], quantities: readonly string[]): boolean {
  const text = summaries.flatMap((it) => [it.title, ...it.lines.map(({ value }) => value)]).join("\n");
  const mentioned = new Set(text.match(QUANTITY)?.map((it) => it.replace(/\s/, "")));
  return quantities.every((it) => mentioned.has(it.replace(" ", "")));
}

/** Names the operations' records where a task's summary has only their ids. */
async function withNames(subjects: Subjects, summary: Summary, ops: readonly Op[]): Promise<Summary> {
  const ids = ops.flatMap((it) => idsIn(registry.operationSchema.shape, it));
  const named = async (text: string, beside?: string) => {
    let result = text;
    for (const [kind, id] of SHORT_ID.test(text) ? ids : []) {
      result = await subjects.withName(kind, id, result, beside);
    }
    return result;
  };
  const lines = summary.lines.map(async ({ label, value }) => ({
    label: await named(label, value),
    value: await named(value, label),
  }));
  const notes = summary.notes && { notes: await Promise.all(summary.notes.map((it) => named(it))) };
  return { ...summary, title: await named(summary.title), lines: await Promise.all(lines), ...notes };
}

/**
 * For the client option `completeSummaries`. It adds the step's warnings to its last summary, with each operation whose
 * quantities the summaries leave out. A step without a summary gets one only if it has a warning.
 */
export async function completeSummaries(
  client: TaskClient,
  own: readonly Summary[],
  ops: readonly Op[],
): Promise<readonly Summary[]> {
  const all = withRequested(ops);
  const subjects = new Subjects(client, all);
  const summaries = await Promise.all(own.map((it) => withNames(subjects, it, all)));
  // An approver's summary comes from the same operations.
  if (ops[0]?.kind === "approval.approve") return summaries;

  const last = summaries.at(-1);
  const isRequest = all.length > ops.length;
  const added: Summary[] = [];
  const warnings = [...(last?.warnings ?? [])];
  for (const op of await withBatchCounts(client, isRequest ? all.slice(ops.length) : ops)) {
    const expired = await expiryWarnings(subjects, op);
    warnings.push(...expired);
    if (!isRequest && expired.length === 0 && (last === undefined || !handlesGoods(op))) continue;

    const described = await describe(subjects, op, {});
    warnings.push(...described.warnings);
    if (isRequest || last === undefined || !mentionsAll(summaries, described.quantities)) {
      added.push(described);
    }
  }

  const base = last ?? added.shift();
  if (base === undefined) return [];
  const lines = [...base.lines, ...joinLines(added, isRequest ? "Request" : "Includes")];
  return [...summaries.slice(0, -1), { ...base, lines, warnings: [...new Set(warnings)] }];
}
