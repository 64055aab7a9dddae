/** The commands for warranty claims. Each takes a claim's id, or the serial number of its unit. */
import {
  answerWarrantyClaim,
  claimWarranty,
  closeWarrantyClaim,
  disputeWarrantyAnswer,
  idToText,
  participantName,
  resolveWarrantyClaim,
  ruleOnWarrantyClaim,
  shortId,
  toJson,
  warrantyClaims,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { usageError } from "../common/errors.ts";
import { parseInteger, subcommand } from "../common/flags.ts";
import { formatTime } from "../common/output.ts";
import { fileField, optionalPrice } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite } from "../common/task.ts";
import { type NoteFlags, noteOf, unitTask, withNoteFlags } from "./unit.ts";
import { documentCommand, type RulingFlags, rulingOf, serialOf, withRulingFlags } from "./unit-cases.ts";

function addClaim(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "claim <unit>", {
    summary: "Claim under the warranty of a unit that you own",
    details: "If the warrantor does not answer in time, the warranty is publicly recorded as not honoured.",
    examples: ['warranty claim WHEEL-HUB-1 --note "The rim has cracked" --as cy'],
  }).option("--warranty <number>", "Which warranty, as `unit show` lists them (default: the newest)");
  type Flags = NoteFlags & { readonly warranty?: string };
  unitTask(withNoteFlags(command, "The defect"), sessionOf, async (task, { unit, serial }, flags: Flags) => {
    const warranty =
      flags.warranty === undefined
        ? undefined
        : parseInteger("--warranty", flags.warranty, 1, Number.MAX_SAFE_INTEGER);
    const { claim, file } = await claimWarranty(task.client, {
      unit,
      warranty,
      document: await noteOf(flags),
    });
    const { warrantor } = await task.client.require(warrantyClaims, claim);
    return {
      message: `Sent the claim for ${serial} to ${await participantName(task.client, warrantor)}.`,
      fields: { claim: idToText("wclm", claim), ...fileField({ file }) },
      next: [`warranty show ${shortId("wclm", claim)}`],
    };
  });
}

interface AnswerFlags extends NoteFlags {
  readonly repair?: boolean;
  readonly replace?: boolean;
  readonly refund?: string;
  readonly reject?: boolean;
}

function remedyOf({ repair, replace, refund, reject }: AnswerFlags) {
  if (repair === true) return "repair";
  if (replace === true) return "replacement";
  if (refund !== undefined) return "refund";
  if (reject === true) return "none";
  throw usageError("missing the answer", "Give --repair, --replace, --refund AMOUNT or --reject.");
}

function addAnswer(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "answer <claim>", {
    summary: "Answer a claim under a warranty that you owe",
    details: "The arbiter's fee is held until the claim ends. A rejection needs --note or --report.",
    examples: [
      "warranty answer WHEEL-HUB-1 --refund 5 --as mia",
      'warranty answer WHEEL-HUB-1 --reject --note "Overloaded" --as mia',
    ],
  })
    .addOption(
      new Option("--repair", "Promise to repair the unit").conflicts(["replace", "refund", "reject"]),
    )
    .addOption(new Option("--replace", "Promise to replace the unit").conflicts(["refund", "reject"]))
    .addOption(new Option("--refund <amount>", "Pay this amount now").conflicts("reject"))
    .option("--reject", "Give no remedy");
  onWrite(
    withNoteFlags(command, "Your explanation"),
    sessionOf,
    async (task, text: string, flags: AnswerFlags) => {
      const remedy = remedyOf(flags);
      const document =
        remedy === "none" || (flags.note ?? flags.report) !== undefined ? await noteOf(flags) : undefined;
      const { id: claim } = await resolveWarrantyClaim(task.client, text);
      const refund = await optionalPrice(task, flags.refund);
      const result = await answerWarrantyClaim(task.client, { claim, remedy, refund, document });
      task.done({
        message: remedy === "none" ? "Rejected the claim." : `Answered the claim with a ${remedy}.`,
        fields: { claim: idToText("wclm", claim), ...fileField(result) },
        next: [`warranty close ${shortId("wclm", claim)} --as CLAIMANT`],
      });
    },
  );
}

function addClose(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "close <claim>", {
    summary: "Accept the answer to your claim, or withdraw an unanswered claim",
    details: "Close a claim only after a promised repair or replacement has been delivered.",
    examples: ["warranty close WHEEL-HUB-1 --as cy"],
  });
  onWrite(command, sessionOf, async (task, text: string) => {
    const { id: claim } = await resolveWarrantyClaim(task.client, text);
    await closeWarrantyClaim(task.client, { claim });
    const { status } = await task.client.require(warrantyClaims, claim);
    task.done({ message: `Closed the claim as ${status}.`, fields: { claim: idToText("wclm", claim) } });
  });
}

function addDispute(noun: Command, sessionOf: SessionOf): void {
  const dispute = defineTask(noun, "dispute <claim>", {
    summary: "Take a rejection, or a remedy that was not delivered, to the arbiter",
    details: "The side that loses pays the arbiter's fee.",
    examples: ["warranty dispute WHEEL-HUB-1 --as cy"],
  });
  onWrite(dispute, sessionOf, async (task, text: string) => {
    const { id: claim } = await resolveWarrantyClaim(task.client, text);
    const { arbiter } = await disputeWarrantyAnswer(task.client, { claim });
    task.done({
      message:
        arbiter === undefined
          ? "Disputed the answer. An arbiter will be drawn."
          : `${await participantName(task.client, arbiter)} will rule on the claim.`,
      fields: { claim: idToText("wclm", claim) },
      next: [`warranty show ${shortId("wclm", claim)}`],
    });
  });
  const rule = defineTask(noun, "rule <claim>", {
    summary: "Decide a disputed warranty claim",
    examples: ['warranty rule WHEEL-HUB-1 --uphold --note "A casting defect" --as arbiter'],
  });
  withRulingFlags(rule, "The warranty is recorded as not honoured", "The warrantor's answer stands");
  onWrite(rule, sessionOf, async (task, text: string, flags: RulingFlags) => {
    const { id: claim } = await resolveWarrantyClaim(task.client, text);
    const ruling = await rulingOf(flags);
    const result = await ruleOnWarrantyClaim(task.client, { claim, ...ruling });
    task.done({
      message: ruling.upheld ? "The warranty is recorded as not honoured." : "The warrantor's answer stands.",
      fields: { claim: idToText("wclm", claim), ...fileField(result) },
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <claim>", {
    summary: "Show a warranty claim, by its id or its unit's serial number",
    details: "`unit show` lists a unit's warranties.",
    examples: ["warranty show WHEEL-HUB-1 --as cy"],
  });
  onRead(show, sessionOf, async (task, text: string) => {
    const { client, out } = task;
    const { id, record } = await resolveWarrantyClaim(client, text);
    if (task.session.isJson)
      return out.record({ id: idToText("wclm", id), record: toJson(warrantyClaims.value, record) });
    const { status, claimant, warrantor, arbiters, fee, answer, until } = record;
    out.record({
      status,
      unit: await serialOf(task, record.unit),
      claimant: await participantName(client, claimant),
      warrantor: await participantName(client, warrantor),
      defect: await documentCommand(task, claimant, record.digest),
      remedy: answer?.remedy,
      refund: answer?.refund && (await client.money(answer.refund.amount, answer.refund.currency)),
      explanation: answer && (await documentCommand(task, warrantor, answer.digest)),
      arbiters:
        (await Promise.all(arbiters.map((it) => participantName(client, it)))).join(", ") || undefined,
      "arbiter's fee": fee && (await client.money(fee.amount, fee.currency)),
      deadline: until && formatTime(`${until}`),
      id: idToText("wclm", id),
    });
    out.verification(true);
  });
}

export function addWarrantyTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "warranty");
  for (const add of [addClaim, addAnswer, addClose, addDispute, addShow]) add(noun, sessionOf);
}
