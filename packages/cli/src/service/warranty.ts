/** The commands for warranty claims. Each takes a claim's id, or the serial number of its unit. */

import { shortId } from "@touchmark/client/text";
import { idToText, toJson } from "@touchmark/core";
import { warrantyClaims } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  answerWarrantyClaim,
  claimWarranty,
  closeWarrantyClaim,
  disputeWarrantyAnswer,
  resolveWarrantyClaim,
  ruleOnWarrantyClaim,
} from "@touchmark/tasks/service";
import { type Command, Option } from "commander";
import { defineCommand, onRead, onWrite } from "../session/invocation.ts";
import { fileField, optionalPrice } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { type NoteFlags, noteOf, unitTask, withNoteFlags } from "../session/unit-commands.ts";
import { usageError } from "../terminal/errors.ts";
import { parseInteger } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { formatTime } from "../terminal/output.ts";
import { documentCommand, type RulingFlags, rulingOf, serialOf, withRulingFlags } from "./unit-cases.ts";

function addClaim(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "claim <unit>", {
    summary: "Claim under the warranty of a unit that you own",
    details: "If the warrantor does not answer in time, the warranty is publicly recorded as not honoured.",
    examples: ['service warranty create WHEEL-HUB-1 --note "The rim has cracked" --as cy'],
  }).option("--warranty <number>", "Which warranty, as `unit show` lists them (default: the newest)");
  type Flags = NoteFlags & { readonly warranty?: string };
  unitTask(withNoteFlags(command, "The defect"), sessionOf, async (cli, { unit, serial }, flags: Flags) => {
    const warranty =
      flags.warranty === undefined
        ? undefined
        : parseInteger("--warranty", flags.warranty, 1, Number.MAX_SAFE_INTEGER);
    const { claim, file } = await claimWarranty(cli.client, {
      unit,
      warranty,
      document: await noteOf(flags),
    });
    const { warrantor } = await cli.client.require(warrantyClaims, claim);
    return {
      message: `Sent the claim for ${serial} to ${await participantName(cli.client, warrantor)}.`,
      fields: { claim: idToText("wclm", claim), ...fileField({ file }) },
      next: [`service warranty show ${shortId("wclm", claim)}`],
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
  const command = defineCommand(noun, "answer <claim>", {
    summary: "Answer a claim under a warranty that you owe",
    details: "The arbiter's fee is held until the claim ends. A rejection needs --note or --report.",
    examples: [
      "service warranty answer WHEEL-HUB-1 --refund 5 --as mia",
      'service warranty answer WHEEL-HUB-1 --reject --note "Overloaded" --as mia',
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
    async (cli, text: string, flags: AnswerFlags) => {
      const remedy = remedyOf(flags);
      const document =
        remedy === "none" || (flags.note ?? flags.report) !== undefined ? await noteOf(flags) : undefined;
      const { id: claim } = await resolveWarrantyClaim(cli.client, text);
      const refund = await optionalPrice(cli, flags.refund);
      const result = await answerWarrantyClaim(cli.client, { claim, remedy, refund, document });
      cli.done({
        message: remedy === "none" ? "Rejected the claim." : `Answered the claim with a ${remedy}.`,
        fields: { claim: idToText("wclm", claim), ...fileField(result) },
        next: [`service warranty close ${shortId("wclm", claim)} --as CLAIMANT`],
      });
    },
  );
}

function addClose(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "close <claim>", {
    summary: "Accept the answer to your claim, or withdraw an unanswered claim",
    details: "Close a claim only after a promised repair or replacement has been delivered.",
    examples: ["service warranty close WHEEL-HUB-1 --as cy"],
  });
  onWrite(command, sessionOf, async (cli, text: string) => {
    const { id: claim } = await resolveWarrantyClaim(cli.client, text);
    await closeWarrantyClaim(cli.client, { claim });
    const { status } = await cli.client.require(warrantyClaims, claim);
    cli.done({ message: `Closed the claim as ${status}.`, fields: { claim: idToText("wclm", claim) } });
  });
}

function addDispute(noun: Command, sessionOf: SessionOf): void {
  const dispute = defineCommand(noun, "dispute <claim>", {
    summary: "Take a rejection, or a remedy that was not delivered, to the arbiter",
    details: "The side that loses pays the arbiter's fee.",
    examples: ["service warranty dispute WHEEL-HUB-1 --as cy"],
  });
  onWrite(dispute, sessionOf, async (cli, text: string) => {
    const { id: claim } = await resolveWarrantyClaim(cli.client, text);
    const { arbiter } = await disputeWarrantyAnswer(cli.client, { claim });
    cli.done({
      message:
        arbiter === undefined
          ? "Disputed the answer. An arbiter will be drawn."
          : `${await participantName(cli.client, arbiter)} will rule on the claim.`,
      fields: { claim: idToText("wclm", claim) },
      next: [`service warranty show ${shortId("wclm", claim)}`],
    });
  });
  const rule = defineCommand(noun, "rule <claim>", {
    summary: "Decide a disputed warranty claim",
    examples: ['service warranty rule WHEEL-HUB-1 --uphold --note "A casting defect" --as arbiter'],
  });
  withRulingFlags(rule, "The warranty is recorded as not honoured", "The warrantor's answer stands");
  onWrite(rule, sessionOf, async (cli, text: string, flags: RulingFlags) => {
    const { id: claim } = await resolveWarrantyClaim(cli.client, text);
    const ruling = await rulingOf(flags);
    const result = await ruleOnWarrantyClaim(cli.client, { claim, ...ruling });
    cli.done({
      message: ruling.upheld ? "The warranty is recorded as not honoured." : "The warrantor's answer stands.",
      fields: { claim: idToText("wclm", claim), ...fileField(result) },
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <claim>", {
    summary: "Show a warranty claim, by its id or its unit's serial number",
    details: "`unit show` lists a unit's warranties.",
    examples: ["service warranty show WHEEL-HUB-1 --as cy"],
  });
  onRead(show, sessionOf, async (cli, text: string) => {
    const { client, out } = cli;
    const { id, record } = await resolveWarrantyClaim(client, text);
    if (cli.session.isJson)
      return out.record({ id: idToText("wclm", id), record: toJson(warrantyClaims.value, record) });
    const { status, claimant, warrantor, arbiters, fee, answer, until } = record;
    out.record({
      status,
      unit: await serialOf(cli, record.unit),
      claimant: await participantName(client, claimant),
      warrantor: await participantName(client, warrantor),
      defect: await documentCommand(cli, claimant, record.digest),
      remedy: answer?.remedy,
      refund: answer?.refund && (await client.money(answer.refund.amount, answer.refund.currency)),
      explanation: answer && (await documentCommand(cli, warrantor, answer.digest)),
      arbiters:
        (await Promise.all(arbiters.map((it) => participantName(client, it)))).join(", ") || undefined,
      "arbiter's fee": fee && (await client.money(fee.amount, fee.currency)),
      deadline: until && formatTime(`${until}`),
      id: idToText("wclm", id),
    });
    out.verification(true);
  });
}

export function addWarrantyCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service warranty");
  for (const add of [addClaim, addAnswer, addClose, addDispute, addShow]) add(noun, sessionOf);
}
