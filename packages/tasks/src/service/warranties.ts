/** Warranty claims (RM-12 to RM-14). The other side and the warranty's arbiter can read every document. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  isClaimable,
  openWarrantyClaims,
  type Price,
  unitWarranties,
  type Warranty,
  type WarrantyClaim,
  warrantyClaims,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { priceField } from "../fields/transfer.ts";
import { unitFields, wherePrivate } from "../fields/units.ts";
import { submitWithDocument } from "../files/documents.ts";
import { fileOutput, noteDocument, noteFields, reasonDocument, rulingFields } from "../files/notes.ts";
import { task } from "../reads/task.ts";
import { type Found, participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import type { Viewer } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";
import { resolveByUnit } from "./unit-cases.ts";

const fixes = { WRONG_STATUS: "service.warranty.show" };

/** Finds a claim by its id, or by its unit's serial number. */
export function resolveWarrantyClaim(
  client: TaskClient,
  text: string,
  fits?: (claim: WarrantyClaim, id: Id<"wclm">) => boolean | Promise<boolean>,
): Promise<Found<"wclm", WarrantyClaim>> {
  return resolveByUnit(client, warrantyClaims, text, (it) => [it.unit], fits);
}

function claimField(where: (claim: WarrantyClaim, viewer: Viewer) => boolean) {
  return field
    .record(warrantyClaims, {
      hint: "The claim's id, or its unit's serial number",
      where,
      find: (text, { client }, fits) => resolveWarrantyClaim(client, text, fits),
    })
    .positional();
}

function showClaim(claim: Id<"wclm">): Suggestion {
  return suggest("service.warranty.show", idToText("wclm", claim));
}

async function priceLines(client: TaskClient, label: string, price: Price): Promise<readonly SummaryLine[]> {
  return price === undefined ? [] : [{ label, value: await client.money(price.amount, price.currency) }];
}

/** The unit's warranties that the caller can claim under, newest first. */
export async function claimableWarranties(
  client: TaskClient,
  unit: Id<"unit">,
): Promise<readonly Warranty[]> {
  const [me, time, record] = await Promise.all([
    client.me(),
    client.businessTime(),
    client.get(unitWarranties, unit),
  ]);
  return (record?.warranties ?? [])
    .filter((it) => isClaimable(it, time) && !equalBytes(it.warrantor, me))
    .toReversed();
}

export const createWarrantyClaim = task({
  name: "service.warranty.create",
  operations: ["warranty.claim"],
  audience: ["participant"],
  title: "Claim under warranty",
  summary: "Claim under the warranty of a unit that you own",
  details: "If the warrantor does not answer in time, the warranty is publicly recorded as not honoured.",
  examples: ['WHEEL-HUB-1 --note "The rim has cracked" --as cy'],
  input: {
    ...unitFields({
      where: wherePrivate(
        async (it, { isMe, client }, id) =>
          it.status === "LIVE" && isMe(it.owner) && (await claimableWarranties(client, id)).length > 0,
      ),
    }),
    ...noteFields("The defect"),
    warranty: field
      .integer("Warranty number", "The default is the newest warranty in force", 1, Number.MAX_SAFE_INTEGER)
      .optional(),
  },
  async execute(client, input, run) {
    const { unit } = input;
    const { receipt, file } = await submitWithDocument(client, run, noteDocument(input), async (digest) => {
      const inForce = await claimableWarranties(client, unit);
      const warranty = inForce.find((it) => it.number === (input.warranty ?? it.number));
      if (warranty === undefined) {
        throw new InputError(
          `the unit has no ${input.warranty === undefined ? "warranty" : `warranty ${input.warranty}`} in force that another participant owes`,
          "Check the unit's warranties.",
          "NO_WARRANTY",
          { fix: suggest("unit.show", idToText("unit", unit)) },
        );
      }
      const open = await client.get(openWarrantyClaims, { unit, claimant: await client.me() });
      if (open !== undefined) {
        throw new InputError("you already have an open claim for this unit", "", "DUPLICATE", {
          fix: showClaim(open),
        });
      }
      const { number, warrantor, arbiter } = warranty;
      return {
        readers: arbiter ? [warrantor, arbiter] : [warrantor],
        ops: op("warranty.claim", { unit, warranty: number, digest }),
      };
    });
    return { claim: receipt.event("warranty.claimed").claim, file };
  },
  async report({ client, shown, result }) {
    const { warrantor } = await client.require(warrantyClaims, result.claim);
    return {
      message: `Sent the claim for ${shown.unit} to ${await participantName(client, warrantor)}.`,
      next: [showClaim(result.claim)],
    };
  },
  output: (out) => ({ claim: out.id("Claim", "wclm", (it) => it.result.claim), ...fileOutput(out) }),
});

const REMEDIES = { repair: "repair", replace: "replacement", refund: "refund", reject: "none" } as const;

export const answerWarrantyClaim = task({
  name: "service.warranty.answer",
  operations: ["warranty.answer"],
  title: "Answer the claim",
  summary: "Answer a claim under a warranty that you owe",
  details: "The arbiter's fee is held until the claim ends. A rejection needs a note or a report.",
  examples: ["WHEEL-HUB-1 --refund --amount 5 --as mia", 'WHEEL-HUB-1 --reject --note "Overloaded" --as mia'],
  input: {
    claim: claimField((it, { isMe }) => it.status === "OPEN" && isMe(it.warrantor)),
    answer: field.choice(
      "Answer",
      "You promise a repair or a replacement, and pay a refund at once",
      ["repair", "replace", "refund", "reject"],
      { isFlags: true },
    ),
    amount: priceField("Refund", "What you pay now").onlyIf("answer", "refund"),
    ...noteFields("Your explanation"),
  },
  inbox: ["warranty.answer"],
  execute(client, input, run) {
    const claim = input.claim;
    const remedy = REMEDIES[input.answer];
    const refund = input.amount;
    if (remedy === "refund" && !refund?.amount) {
      throw new InputError("the refund has no amount", "Give a positive amount.");
    }
    const document =
      remedy === "none" || (input.note ?? input.report) !== undefined ? noteDocument(input) : undefined;
    return submitWithDocument(client, run, document, async (digest) => {
      const { claimant, arbiter, fee } = await client.require(warrantyClaims, input.claim);
      const name = await participantName(client, claimant);
      const lines = [
        ...(await priceLines(client, `You pay ${name}`, refund)),
        ...(await priceLines(client, "Held for the arbiter's fee", fee)),
      ];
      const title = remedy === "none" ? `Reject ${name}'s claim` : `Answer ${name}'s claim with a ${remedy}`;
      if (lines.length > 0) await client.confirm({ title, lines });
      return {
        readers: arbiter ? [claimant, arbiter] : [claimant],
        ops: op("warranty.answer", { claim, remedy, refund, digest }),
      };
    });
  },
  fixes,
  report: ({ input: { claim, answer } }) => ({
    message: answer === "reject" ? "Rejected the claim." : `Answered the claim with a ${REMEDIES[answer]}.`,
    next: [{ ...suggest("service.warranty.close", idToText("wclm", claim)), by: "the claimant" }],
  }),
  output: (out) => fileOutput(out),
});

export const closeWarrantyClaim = task({
  name: "service.warranty.close",
  operations: ["warranty.close"],
  audience: ["participant"],
  title: "Close the claim",
  summary: "Accept the answer to your claim, or cancel a claim that has no answer",
  details: "Close a claim only after a promised repair or replacement has been delivered.",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: {
    claim: claimField(
      (it, { isMe }) => (it.status === "OPEN" || it.status === "ANSWERED") && isMe(it.claimant),
    ),
  },
  inbox: ["warranty.review"],
  execute: (_, input, run) => run.submitOnly(() => op("warranty.close", input)),
  fixes,
  report: async ({ client, input }) =>
    `Closed the claim as ${(await client.require(warrantyClaims, input.claim)).status}.`,
});

export const disputeWarrantyAnswer = task({
  name: "dispute.create.warranty",
  operations: ["warranty.dispute"],
  audience: ["participant"],
  title: "Dispute the answer",
  summary: "Take a rejection, or a remedy that was not delivered, to the arbiter",
  details: "The side that loses pays the arbiter's fee.",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: { claim: claimField((it, { isMe }) => it.status === "ANSWERED" && isMe(it.claimant)) },
  inbox: ["warranty.review"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { fee } = await client.require(warrantyClaims, input.claim);
      const lines = await priceLines(client, "Held for the arbiter's fee", fee);
      const notes = ["You get it back unless the arbiter rules against you."];
      if (lines.length > 0) await client.confirm({ title: "Take the claim to the arbiter", lines, notes });
      return op("warranty.dispute", input);
    }),
  fixes,
  async report({ client, input }) {
    const { arbiter } = await client.require(warrantyClaims, input.claim);
    const message =
      arbiter === undefined
        ? "Disputed the answer. An arbiter will be drawn."
        : `${await participantName(client, arbiter)} will rule on the claim.`;
    return { message, next: [showClaim(input.claim)] };
  },
});

export const ruleOnWarrantyClaim = task({
  name: "dispute.rule.warranty",
  operations: ["warranty.rule"],
  audience: ["arbiter"],
  title: "Rule on the claim",
  summary: "Decide a disputed warranty claim",
  examples: ['WHEEL-HUB-1 --uphold --reason "A casting defect" --as arbiter'],
  input: {
    claim: claimField((it, { isMe }) => it.status === "DISPUTED" && isMe(it.arbiter)),
    ...rulingFields("the warranty is publicly recorded as not honoured", "the answer stands"),
  },
  inbox: ["warranty.rule"],
  execute: (client, input, run) =>
    submitWithDocument(client, run, reasonDocument(input), async (digest) => {
      const claim = input.claim;
      const upheld = input.decision === "uphold";
      const { claimant, warrantor, fee } = await client.require(warrantyClaims, input.claim);
      const loser = await participantName(client, upheld ? warrantor : claimant);
      const notes = [
        upheld
          ? `The warranty is publicly recorded as not honoured by ${loser}.`
          : "The warrantor's answer stands.",
      ];
      const lines = await priceLines(client, `${loser} pays you`, fee);
      await client.confirm({ title: `${upheld ? "Uphold" : "Dismiss"} the claim`, lines, notes });
      return { readers: [claimant, warrantor], ops: op("warranty.rule", { claim, upheld, digest }) };
    }),
  fixes,
  report: ({ input }) =>
    input.decision === "uphold"
      ? "The warranty is recorded as not honoured."
      : "The warrantor's answer stands.",
  output: (out) => fileOutput(out),
});
