/** Everything that a party needs to know about one order. All of it is proven. */
import { equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import {
  escrowTotal,
  fileDigests,
  type Order,
  type OrderDocument,
  orderDocuments,
  orderProposals,
  orders,
  publicUnits,
} from "@touchmark/state";
import type { Summary, WorkflowClient } from "./client.ts";
import { getIfReadable } from "./ledger-reads.ts";
import { participantName } from "./names.ts";
import { nextOrderStep, type OrderStep } from "./order-checks.ts";
import { describeProposal, describeSettlement } from "./order-disputes.ts";
import { describeDueDate, describeTerms, moneyLine, plannedLines } from "./order-summary.ts";

export interface ListedDocument {
  readonly purpose: OrderDocument["purpose"] | "contract" | "configuration";
  readonly by: Id<"acct">;
  /** Absent if the file is not stored, or the caller may not read it. */
  readonly file: Id<"file"> | undefined;
}

export interface OrderPage {
  readonly order: Order;
  readonly units: readonly { readonly id: Id<"unit">; readonly serial: string; readonly quality: string }[];
  /** The agreed terms, then the ruling and the pending proposal if there are any. */
  readonly sections: readonly Summary[];
  readonly documents: readonly ListedDocument[];
  readonly next: OrderStep | undefined;
}

export async function readOrderPage(client: WorkflowClient, id: Id<"ordr">): Promise<OrderPage> {
  const order = await client.require(orders, id);
  const { terms, ruling, proposal, status } = order;
  const units: OrderPage["units"][number][] = [];
  for (const unit of order.units) {
    const { serial = "", quality = "NONE" } = (await client.get(publicUnits, unit)) ?? {};
    units.push({ id: unit, serial, quality });
  }
  const total = await moneyLine(client, "Agreed total", escrowTotal(terms), terms.currency);
  const sections: Summary[] = [
    {
      title: "Terms",
      lines: [total, ...(await plannedLines(client, terms))],
      notes: [describeDueDate(terms), ...(await describeTerms(client, terms))],
    },
  ];
  // A settled order does not record whether the ruling or a later agreement was applied.
  if (ruling !== undefined && status === "RULED")
    sections.push({
      title: `Ruling by ${await participantName(client, ruling.by)}`,
      ...(await describeSettlement(client, order, ruling.ruling)),
    });
  const change = proposal && (await client.get(orderProposals, id));
  if (proposal !== undefined && change !== undefined)
    sections.push({
      title: `Proposal by ${await participantName(client, proposal.by)} to ${change.kind} the order`,
      ...(await describeProposal(client, order, change)),
    });
  const recorded = (await client.get(orderDocuments, id)) ?? [];
  const documents = [...(await termDocuments(client, terms, [terms.buyer, terms.maker]))];
  for (const { by, purpose, digest } of recorded)
    documents.push({
      by,
      purpose,
      file: await getIfReadable(client, fileDigests, { registrant: by, digest }),
    });
  return { order, units, sections, documents, next: nextOrderStep(id, order) };
}

/** The contract and the configuration, which one of `authors` stored. */
export async function termDocuments(
  client: WorkflowClient,
  { termsDigest, configDigest = ZERO_DIGEST }: Pick<Order["terms"], "termsDigest" | "configDigest">,
  authors: readonly [Id<"acct">, ...Id<"acct">[]],
): Promise<readonly ListedDocument[]> {
  const documents: ListedDocument[] = [];
  for (const [purpose, digest] of [
    ["contract", termsDigest],
    ["configuration", configDigest],
  ] as const) {
    if (equalBytes(digest, ZERO_DIGEST)) continue;
    const found = await Promise.all(
      authors.map(async (by) => ({
        purpose,
        by,
        file: await getIfReadable(client, fileDigests, { registrant: by, digest }),
      })),
    );
    documents.push(found.find((it) => it.file !== undefined) ?? { purpose, by: authors[0], file: undefined });
  }
  return documents;
}
