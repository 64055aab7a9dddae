/** The commands for core deposits. Each takes a deposit's id, or the serial number of its unit. */
import {
  coreDeposits,
  disputeCore,
  idToText,
  participantName,
  refundCoreDeposit,
  resolveCoreDeposit,
  returnCore,
  ruleOnCore,
  shortId,
  toJson,
} from "@touchmark/client";
import type { Command } from "commander";
import { subcommand } from "../common/flags.ts";
import { formatTime } from "../common/output.ts";
import { fileField, findUnit } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite } from "../common/task.ts";
import { type NoteFlags, noteOf, withNoteFlags } from "./unit.ts";
import { documentCommand, type RulingFlags, rulingOf, serialOf, withRulingFlags } from "./unit-cases.ts";

function addReturn(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "return <deposit>", {
    summary: "Give a used unit to the seller, to get your deposit back",
    details: "Name the deposit by its id, or by the serial number of the unit that you bought.",
    examples: ["core return WHEEL-HUB-2 --core WHEEL-HUB-1 --as cy"],
  }).option("--core <unit>", "The used unit, of the same design (default: the unit that you bought)");
  onWrite(command, sessionOf, async (task, text: string, flags: { readonly core?: string }) => {
    const { id: deposit, record } = await resolveCoreDeposit(task.client, text);
    const unit = flags.core === undefined ? record.sold : (await findUnit(task, flags.core)).id;
    await returnCore(task.client, { deposit, unit });
    task.done({
      message: `Returned ${await serialOf(task, unit)} to ${await participantName(task.client, record.seller)}.`,
      fields: { deposit: idToText("core", deposit) },
      next: [`core refund ${shortId("core", deposit)} --as SELLER`],
    });
  });
}

function addRefund(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "refund <deposit>", {
    summary: "Take custody of a returned core, and refund its deposit",
    details: "You can also refund a deposit for which no core was returned.",
    examples: ["core refund WHEEL-HUB-1 --as max"],
  });
  onWrite(command, sessionOf, async (task, text: string) => {
    const { client } = task;
    const { id: deposit, record } = await resolveCoreDeposit(client, text);
    await refundCoreDeposit(client, { deposit });
    task.done({
      message: `Refunded ${await client.money(record.amount, record.currency)} to ${await participantName(client, record.buyer)}.`,
      fields: { deposit: idToText("core", deposit) },
      next:
        record.core === undefined
          ? []
          : [`unit remanufacture ${shortId("unit", record.core)} --measure NAME=VALUE`],
    });
  });
}

function addDispute(noun: Command, sessionOf: SessionOf): void {
  const dispute = defineTask(noun, "dispute <deposit>", {
    summary: "Claim the deposit, because the core did not arrive or is unusable",
    examples: ['core dispute WHEEL-HUB-1 --note "The box was empty" --as max'],
  });
  onWrite(
    withNoteFlags(dispute, "What is wrong"),
    sessionOf,
    async (task, text: string, flags: NoteFlags) => {
      const { id: deposit } = await resolveCoreDeposit(task.client, text);
      const { file } = await disputeCore(task.client, { deposit, document: await noteOf(flags) });
      task.done({
        message: "Disputed the core. An arbiter will be drawn.",
        fields: { deposit: idToText("core", deposit), ...fileField({ file }) },
        next: [`core show ${shortId("core", deposit)}`],
      });
    },
  );
  const rule = defineTask(noun, "rule <deposit>", {
    summary: "Decide a dispute about a core",
    examples: ['core rule WHEEL-HUB-1 --uphold --note "The carrier confirms it" --as arbiter'],
  });
  withRulingFlags(rule, "The seller receives the deposit", "The buyer is refunded");
  onWrite(rule, sessionOf, async (task, text: string, flags: RulingFlags) => {
    const { id: deposit } = await resolveCoreDeposit(task.client, text);
    const ruling = await rulingOf(flags);
    const result = await ruleOnCore(task.client, { deposit, ...ruling });
    task.done({
      message: ruling.upheld ? "The seller received the deposit." : "The buyer was refunded.",
      fields: { deposit: idToText("core", deposit), ...fileField(result) },
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <deposit>", {
    summary: "Show a core deposit, by its id or its unit's serial number",
    examples: ["core show WHEEL-HUB-1 --as cy"],
  });
  onRead(show, sessionOf, async (task, text: string) => {
    const { client, out } = task;
    const { id, record } = await resolveCoreDeposit(client, text);
    if (task.session.isJson)
      return out.record({ id: idToText("core", id), record: toJson(coreDeposits.value, record) });
    const { status, buyer, seller, core, dispute, until } = record;
    out.record({
      status,
      deposit: await client.money(record.amount, record.currency),
      buyer: await participantName(client, buyer),
      seller: await participantName(client, seller),
      sold: await serialOf(task, record.sold),
      core: core && (await serialOf(task, core)),
      arbiter: dispute?.arbiter && (await participantName(client, dispute.arbiter)),
      dispute: dispute && (await documentCommand(task, seller, dispute.digest)),
      [status === "HELD" ? "return by" : status === "DISPUTED" ? "deadline" : "automatic refund"]:
        until && formatTime(`${until}`),
      id: idToText("core", id),
    });
    out.verification(true);
  });
}

export function addCoreTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "core");
  for (const add of [addReturn, addRefund, addDispute, addShow]) add(noun, sessionOf);
}
