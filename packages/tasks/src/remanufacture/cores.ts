/** Core deposits (RM-5, RM-6). The offer of a unit can ask for one, and the buyer pays it on accepting. */

import { op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type CoreDeposit, coreDeposits, units } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { unitField } from "../fields/units.ts";
import { submitWithDocument } from "../files/documents.ts";
import { fileOutput, REASON_FIELDS, reasonDocument, rulingFields } from "../files/notes.ts";
import { task } from "../reads/task.ts";
import { requireLive } from "../records/live-units.ts";
import { type Found, participantName } from "../records/names.ts";
import { unitSerial } from "../records/unit-usage.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Viewer } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { suggest } from "../runtime/task.ts";
import { resolveByUnit } from "../service/unit-cases.ts";

const fixes = { WRONG_STATUS: "service.core.show" };

/** Finds a deposit by its id, or by the serial number of the unit that was sold or returned. */
export function resolveCoreDeposit(
  client: TaskClient,
  text: string,
  fits?: (deposit: CoreDeposit, id: Id<"core">) => boolean | Promise<boolean>,
): Promise<Found<"core", CoreDeposit>> {
  return resolveByUnit(client, coreDeposits, text, (it) => [it.sold, it.core], fits);
}

function depositField(where: (deposit: CoreDeposit, viewer: Viewer) => boolean) {
  return field
    .record(coreDeposits, {
      hint: "The deposit's id, or the serial number of the unit that was sold or returned",
      where,
      find: (text, { client }, fits) => resolveCoreDeposit(client, text, fits),
    })
    .positional();
}

export const returnCore = task({
  name: "service.core.return",
  operations: ["core.return"],
  title: "Return a used unit",
  summary: "Give a used unit to the seller, to get your deposit back",
  examples: ["WHEEL-HUB-2 --core WHEEL-HUB-1 --as cy"],
  input: {
    deposit: depositField((it, { isMe }) => it.status === "HELD" && isMe(it.buyer)),
    core: unitField({
      label: "Used unit",
      hint: "A unit of the same design that you own and hold. The default is the unit that you bought",
    }).optional(),
  },
  inbox: ["core.return"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { seller, sold, amount, currency } = await client.require(coreDeposits, input.deposit);
      const unit = input.core ?? sold;
      const { serial } = await requireLive(client, unit);
      const [name, term] = await Promise.all([
        participantName(client, seller),
        client.parameter("coreReviewTerm"),
      ]);
      const warning = `WARNING: ${serial} is the unit that you bought with this deposit. Its price is not refunded. To keep it, return a used unit of the same design instead.`;
      await client.confirm({
        title: `Return ${serial} to ${name}`,
        lines: [{ label: "Your deposit", value: await client.money(amount, currency) }],
        notes: [
          ...(equalBytes(unit, sold) ? [warning] : []),
          `${name} becomes its owner now. You get the deposit back within ${durationInWords(term)}, unless ${name} disputes the core.`,
        ],
      });
      return op("core.return", { deposit: input.deposit, unit });
    }),
  fixes,
  async report({ client, input }) {
    const { seller, sold } = await client.require(coreDeposits, input.deposit);
    const name = await participantName(client, seller);
    return {
      message: `Returned ${await unitSerial(client, input.core ?? sold)} to ${name}.`,
      next: [{ ...suggest("service.core.refund", idToText("core", input.deposit)), by: name }],
    };
  },
});

export const refundCoreDeposit = task({
  name: "service.core.refund",
  operations: ["core.refund", "unit.accept"],
  title: "Refund the deposit",
  summary: "Take custody of a returned core, and refund its deposit",
  details: "You can also refund a deposit for which no core was returned.",
  examples: ["WHEEL-HUB-2 --as mia"],
  input: { deposit: depositField((it, { isMe }) => it.until !== undefined && isMe(it.seller)) },
  inbox: ["core.review"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { buyer, seller, core, amount, currency } = await client.require(coreDeposits, input.deposit);
      const offer = core && (await getIfReadable(client, units, core))?.offer;
      // The buyer can replace its offer with one that has a price.
      const isOffered =
        offer?.what === "custody" &&
        offer.price === undefined &&
        equalBytes(offer.to, seller) &&
        client.now() < offer.until;
      await client.confirm({
        title: `Refund ${await participantName(client, buyer)}'s core deposit`,
        lines: [{ label: "Deposit", value: await client.money(amount, currency) }],
        notes:
          core === undefined
            ? ["No core has been returned."]
            : isOffered
              ? ["You also confirm that you hold the core."]
              : [],
      });
      const custody =
        core && isOffered ? [op("unit.accept", { unit: core, what: "custody", price: undefined })] : [];
      return [...custody, op("core.refund", input)];
    }),
  fixes,
  async report({ client, input }) {
    const { amount, currency, buyer, core } = await client.require(coreDeposits, input.deposit);
    return {
      message: `Refunded ${await client.money(amount, currency)} to ${await participantName(client, buyer)}.`,
      next: core === undefined ? [] : [suggest("unit.remanufacture", idToText("unit", core))],
    };
  },
});

export const disputeCore = task({
  name: "dispute.create.core",
  operations: ["core.dispute"],
  title: "Dispute the core",
  summary: "Claim the deposit, because the core did not arrive or is unusable",
  details: "Your description is stored encrypted, for the buyer and the arbiter.",
  examples: ['WHEEL-HUB-2 --reason "The box was empty" --as mia'],
  input: {
    deposit: depositField((it, { isMe }) => it.status === "RETURNED" && isMe(it.seller)),
    ...REASON_FIELDS,
  },
  inbox: ["core.review"],
  execute: (client, input, run) =>
    submitWithDocument(client, run, reasonDocument(input), async (digest) => {
      const { buyer } = await client.require(coreDeposits, input.deposit);
      return { readers: [buyer], ops: op("core.dispute", { deposit: input.deposit, digest }) };
    }),
  fixes,
  report: ({ input }) => ({
    message: "Disputed the core. An arbiter will be drawn.",
    next: [suggest("service.core.show", idToText("core", input.deposit))],
  }),
  output: (out) => fileOutput(out),
});

export const ruleOnCore = task({
  name: "dispute.rule.core",
  operations: ["core.rule"],
  audience: ["arbiter"],
  title: "Rule on the core",
  summary: "Decide a dispute about a core",
  examples: ['WHEEL-HUB-2 --uphold --reason "The carrier confirms it" --as arbiter'],
  input: {
    deposit: depositField((it, { isMe }) => it.status === "DISPUTED" && isMe(it.dispute?.arbiter)),
    ...rulingFields("the seller receives the deposit", "the buyer is refunded"),
  },
  inbox: ["core.rule"],
  execute: (client, input, run) =>
    submitWithDocument(client, run, reasonDocument(input), async (digest) => {
      const deposit = input.deposit;
      const upheld = input.decision === "uphold";
      const { buyer, seller, amount, currency } = await client.require(coreDeposits, input.deposit);
      const label = `${await participantName(client, upheld ? seller : buyer)} receives`;
      const lines = [{ label, value: await client.money(amount, currency) }];
      await client.confirm({ title: `${upheld ? "Uphold" : "Dismiss"} the dispute`, lines });
      return { readers: [buyer, seller], ops: op("core.rule", { deposit, upheld, digest }) };
    }),
  fixes,
  report: ({ input }) =>
    input.decision === "uphold" ? "The seller received the deposit." : "The buyer was refunded.",
  output: (out) => fileOutput(out),
});
