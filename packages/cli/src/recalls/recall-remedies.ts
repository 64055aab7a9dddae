/** The commands that offer and accept a remedy for a recalled unit. */

import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { hashFile } from "@touchmark/tasks/files";
import {
  acceptRemedy,
  offerRemedy,
  type RemedyChoice,
  type RemedyOffer,
  resolveRecall,
} from "@touchmark/tasks/recalls";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite, parsePeriod } from "../session/invocation.ts";
import { findUnit, makerOption, type UnitFlags } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { group } from "../terminal/groups.ts";

interface OfferFlags extends UnitFlags {
  readonly repair?: string;
  readonly replacement?: string;
  readonly refund?: boolean;
  readonly expires: string;
}

async function remedyOf(
  cli: Invocation,
  { repair, replacement, refund }: OfferFlags,
): Promise<RemedyOffer["remedy"]> {
  if (repair !== undefined)
    return { kind: "repair", report: (await hashFile(await fileInput(repair))).digest };
  if (replacement !== undefined) return { kind: "replacement", unit: (await findUnit(cli, replacement)).id };
  if (refund === true) return { kind: "refund" };
  throw usageError("no remedy given", "Use --repair, --replacement or --refund.");
}

interface AcceptFlags extends UnitFlags {
  readonly recall?: string;
  readonly remedy?: RemedyChoice["kind"];
}

export function addRemedyCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service recall");
  const offer = defineCommand(noun, "offer <recall> <unit>", {
    summary: "Offer the owner of a recalled unit a repair, a replacement or a refund",
    examples: ['service recall offer "May crack in frost" HOSE-CLAMP-2 --repair repair.pdf --as sue'],
  })
    .addOption(
      new Option("--repair <file>", "The repair report. Only its digest is recorded").conflicts([
        "replacement",
        "refund",
      ]),
    )
    .addOption(
      new Option("--replacement <unit>", "A unit of yours, which the owner will own").conflicts("refund"),
    )
    .option("--refund", "A refund from the fund, for a unit made after the recall or from a recycled unit")
    .option("--expires <duration>", "How long the owner has to accept", "90d")
    .addOption(makerOption());
  onWrite(offer, sessionOf, async (cli, text: string, name: string, flags: OfferFlags) => {
    const recall = await resolveRecall(cli.client, text);
    const { id: unit, record } = await findUnit(cli, name, flags);
    const remedy = await remedyOf(cli, flags);
    await offerRemedy(cli.client, {
      recall,
      unit,
      remedy,
      expiresIn: parsePeriod("--expires", flags.expires),
    });
    cli.done({
      message: `Offered a ${remedy.kind} for ${record.serial}.`,
      next: [`service recall accept ${shortId("unit", unit)} --remedy ${remedy.kind} --as OWNER`],
    });
  });

  const accept = defineCommand(noun, "accept <unit>", {
    summary: "Accept the remedy for your recalled unit",
    details: "A unit gets one remedy per recall. Only a repair removes the warning from its passport.",
    examples: ["service recall accept HOSE-CLAMP-1 --as cy"],
  })
    .addOption(
      new Option("--remedy <kind>", "The remedy, if you have a choice").choices([
        "repair",
        "replacement",
        "refund",
      ]),
    )
    .option("--recall <recall>", "The recall, if the unit has several")
    .addOption(makerOption());
  onWrite(accept, sessionOf, async (cli, name: string, flags: AcceptFlags) => {
    const { id: unit, record } = await findUnit(cli, name, flags);
    const recall = flags.recall === undefined ? undefined : await resolveRecall(cli.client, flags.recall);
    await acceptRemedy(cli.client, { unit, recall, kind: flags.remedy });
    cli.done({
      message: `Accepted the remedy for ${record.serial}.`,
      fields: { unit: idToText("unit", unit) },
    });
  });
}
