/** The commands for core deposits. Each takes a deposit's id, or the serial number of its unit. */

import { shortId } from "@touchmark/client/text";
import { idToText, toJson } from "@touchmark/core";
import { coreDeposits } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  disputeCore,
  refundCoreDeposit,
  resolveCoreDeposit,
  returnCore,
  ruleOnCore,
} from "@touchmark/tasks/service";
import type { Command } from "commander";
import { defineCommand, onRead, onWrite } from "../session/invocation.ts";
import { fileField, findUnit } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { type NoteFlags, noteOf, withNoteFlags } from "../session/unit-commands.ts";
import { group } from "../terminal/groups.ts";
import { formatTime } from "../terminal/output.ts";
import { documentCommand, type RulingFlags, rulingOf, serialOf, withRulingFlags } from "./unit-cases.ts";

function addReturn(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "return <deposit>", {
    summary: "Give a used unit to the seller, to get your deposit back",
    details: "Name the deposit by its id, or by the serial number of the unit that you bought.",
    examples: ["service core return WHEEL-HUB-2 --core WHEEL-HUB-1 --as cy"],
  }).option("--core <unit>", "The used unit, of the same design (default: the unit that you bought)");
  onWrite(command, sessionOf, async (cli, text: string, flags: { readonly core?: string }) => {
    const { id: deposit, record } = await resolveCoreDeposit(cli.client, text);
    const unit = flags.core === undefined ? record.sold : (await findUnit(cli, flags.core)).id;
    await returnCore(cli.client, { deposit, unit });
    cli.done({
      message: `Returned ${await serialOf(cli, unit)} to ${await participantName(cli.client, record.seller)}.`,
      fields: { deposit: idToText("core", deposit) },
      next: [`service core refund ${shortId("core", deposit)} --as SELLER`],
    });
  });
}

function addRefund(noun: Command, sessionOf: SessionOf): void {
  const command = defineCommand(noun, "refund <deposit>", {
    summary: "Take custody of a returned core, and refund its deposit",
    details: "You can also refund a deposit for which no core was returned.",
    examples: ["service core refund WHEEL-HUB-1 --as max"],
  });
  onWrite(command, sessionOf, async (cli, text: string) => {
    const { client } = cli;
    const { id: deposit, record } = await resolveCoreDeposit(client, text);
    await refundCoreDeposit(client, { deposit });
    cli.done({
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
  const dispute = defineCommand(noun, "dispute <deposit>", {
    summary: "Claim the deposit, because the core did not arrive or is unusable",
    examples: ['service core dispute WHEEL-HUB-1 --note "The box was empty" --as max'],
  });
  onWrite(withNoteFlags(dispute, "What is wrong"), sessionOf, async (cli, text: string, flags: NoteFlags) => {
    const { id: deposit } = await resolveCoreDeposit(cli.client, text);
    const { file } = await disputeCore(cli.client, { deposit, document: await noteOf(flags) });
    cli.done({
      message: "Disputed the core. An arbiter will be drawn.",
      fields: { deposit: idToText("core", deposit), ...fileField({ file }) },
      next: [`service core show ${shortId("core", deposit)}`],
    });
  });
  const rule = defineCommand(noun, "rule <deposit>", {
    summary: "Decide a dispute about a core",
    examples: ['service core rule WHEEL-HUB-1 --uphold --note "The carrier confirms it" --as arbiter'],
  });
  withRulingFlags(rule, "The seller receives the deposit", "The buyer is refunded");
  onWrite(rule, sessionOf, async (cli, text: string, flags: RulingFlags) => {
    const { id: deposit } = await resolveCoreDeposit(cli.client, text);
    const ruling = await rulingOf(flags);
    const result = await ruleOnCore(cli.client, { deposit, ...ruling });
    cli.done({
      message: ruling.upheld ? "The seller received the deposit." : "The buyer was refunded.",
      fields: { deposit: idToText("core", deposit), ...fileField(result) },
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <deposit>", {
    summary: "Show a core deposit, by its id or its unit's serial number",
    examples: ["service core show WHEEL-HUB-1 --as cy"],
  });
  onRead(show, sessionOf, async (cli, text: string) => {
    const { client, out } = cli;
    const { id, record } = await resolveCoreDeposit(client, text);
    if (cli.session.isJson)
      return out.record({ id: idToText("core", id), record: toJson(coreDeposits.value, record) });
    const { status, buyer, seller, core, dispute, until } = record;
    out.record({
      status,
      deposit: await client.money(record.amount, record.currency),
      buyer: await participantName(client, buyer),
      seller: await participantName(client, seller),
      sold: await serialOf(cli, record.sold),
      core: core && (await serialOf(cli, core)),
      arbiter: dispute?.arbiter && (await participantName(client, dispute.arbiter)),
      dispute: dispute && (await documentCommand(cli, seller, dispute.digest)),
      [status === "HELD" ? "return by" : status === "DISPUTED" ? "deadline" : "automatic refund"]:
        until && formatTime(`${until}`),
      id: idToText("core", id),
    });
    out.verification(true);
  });
}

export function addCoreCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service core");
  for (const add of [addReturn, addRefund, addDispute, addShow]) add(noun, sessionOf);
}
