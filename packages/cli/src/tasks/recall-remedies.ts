/** The commands that offer and accept a remedy for a recalled unit. */
import {
  acceptRemedy,
  hashFile,
  idToText,
  offerRemedy,
  type RemedyChoice,
  type RemedyOffer,
  resolveRecall,
  shortId,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { usageError } from "../common/errors.ts";
import { fileInput } from "../common/files.ts";
import { subcommand } from "../common/flags.ts";
import { findUnit, makerOption, type UnitFlags } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, parsePeriod, type Task } from "../common/task.ts";

interface OfferFlags extends UnitFlags {
  readonly repair?: string;
  readonly replacement?: string;
  readonly refund?: boolean;
  readonly expires: string;
}

async function remedyOf(
  task: Task,
  { repair, replacement, refund }: OfferFlags,
): Promise<RemedyOffer["remedy"]> {
  if (repair !== undefined)
    return { kind: "repair", report: (await hashFile(await fileInput(repair))).digest };
  if (replacement !== undefined) return { kind: "replacement", unit: (await findUnit(task, replacement)).id };
  if (refund === true) return { kind: "refund" };
  throw usageError("no remedy given", "Use --repair, --replacement or --refund.");
}

interface AcceptFlags extends UnitFlags {
  readonly recall?: string;
  readonly remedy?: RemedyChoice["kind"];
}

export function addRemedyTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "recall");
  const offer = defineTask(noun, "offer <recall> <unit>", {
    summary: "Offer the owner of a recalled unit a repair, a replacement or a refund",
    examples: ['recall offer "May crack in frost" HOSE-CLAMP-2 --repair repair.pdf --as sue'],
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
  onWrite(offer, sessionOf, async (task, text: string, name: string, flags: OfferFlags) => {
    const recall = await resolveRecall(task.client, text);
    const { id: unit, record } = await findUnit(task, name, flags);
    const remedy = await remedyOf(task, flags);
    await offerRemedy(task.client, {
      recall,
      unit,
      remedy,
      expiresIn: parsePeriod("--expires", flags.expires),
    });
    task.done({
      message: `Offered a ${remedy.kind} for ${record.serial}.`,
      next: [`recall accept ${shortId("unit", unit)} --remedy ${remedy.kind} --as OWNER`],
    });
  });

  const accept = defineTask(noun, "accept <unit>", {
    summary: "Accept the remedy for your recalled unit",
    details: "A unit gets one remedy per recall. Only a repair removes the warning from its passport.",
    examples: ["recall accept HOSE-CLAMP-1 --as cy"],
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
  onWrite(accept, sessionOf, async (task, name: string, flags: AcceptFlags) => {
    const { id: unit, record } = await findUnit(task, name, flags);
    const recall = flags.recall === undefined ? undefined : await resolveRecall(task.client, flags.recall);
    await acceptRemedy(task.client, { unit, recall, kind: flags.remedy });
    task.done({
      message: `Accepted the remedy for ${record.serial}.`,
      fields: { unit: idToText("unit", unit) },
    });
  });
}
