/** N-123: the commands that check a unit. They need no key, because a passport is public. */

import {
  ApiError,
  type AuthenticitySubject,
  describeFailure,
  type Id,
  idToText,
  type PublicUnit,
  parseSubject,
  participantName,
  publicUnits,
  readUnitUsage,
  resolveSeal,
  sealsOnUnits,
  shortId,
  toJson,
  type Unit,
  units,
  verifyAuthenticity,
  versionTitle,
} from "@touchmark/client";
import type { Command } from "commander";
import {
  authenticityJson,
  authenticityLines,
  gtinText,
  printAuthenticity,
} from "../common/authenticity-output.ts";
import {
  isDisclosureArgument,
  openDisclosure,
  printDisclosure,
  requireVouched,
} from "../common/disclosure-output.ts";
import { CliError } from "../common/errors.ts";
import { subcommand } from "../common/flags.ts";
import { formatTime, type Row } from "../common/output.ts";
import { findUnit, makerOption, type UnitFlags } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, type Task, withTask } from "../common/task.ts";
import { ThreadFormatter } from "../common/thread-formatter.ts";
import { usageFields } from "./meter.ts";
import { laterLifeFields } from "./remanufacture.ts";

async function findSubject(task: Task, text: string, flags: UnitFlags): Promise<AuthenticitySubject> {
  if (text.startsWith("seal1")) return { seal: (await resolveSeal(task.client, text)).id };
  return { unit: (await findUnit(task, text, flags)).id };
}

/** The full record. Undefined if the caller is not a party to it. */
async function privateRecord({ client }: Task, id: Id<"unit">): Promise<Unit | undefined> {
  try {
    return await client.get(units, id);
  } catch (error) {
    if (error instanceof ApiError && (error.status === 401 || error.status === 403)) return undefined;
    if (error instanceof CliError && error.code === "SIGN_IN_REQUIRED") return undefined;
    throw error;
  }
}

async function unitFields({ client }: Task, id: Id<"unit">, unit: PublicUnit & Partial<Unit>): Promise<Row> {
  const nameOf = (account: Id<"acct"> | undefined) => account && participantName(client, account);
  const serialOf = async (other: Id<"unit">) => (await client.get(publicUnits, other))?.serial;
  const parts: string[] = [];
  for (const { unit: part, slot } of unit.children) parts.push(`${slot}: ${await serialOf(part)}`);
  const seals = (await sealsOnUnits(client, [id])).map(
    ({ seal, record }) => `${record.slot}: ${shortId("seal", seal)} ${record.status}`,
  );
  const { offer, parent, bestBefore, order, kit } = unit;
  const price = offer?.price && ` for ${await client.money(offer.price.amount, offer.price.currency)}`;
  const right = offer?.what === "both" ? "ownership and custody" : offer?.what;
  return {
    serial: unit.serial,
    gtin: await gtinText(client, id),
    design: await versionTitle(client, unit.version),
    maker: await nameOf(unit.maker),
    status: unit.status,
    inspection: unit.quality === "NONE" ? "none" : unit.quality,
    "failed because": await describeFailure(client, id, unit),
    flag: unit.flag === "none" ? undefined : unit.flag,
    owner: await nameOf(unit.owner),
    custodian: await nameOf(unit.custodian),
    "pledged to": await nameOf(unit.lien),
    contract: unit.contract && shortId("ctrt", unit.contract),
    offer:
      offer && `${right} to ${await nameOf(offer.to)}${price ?? ""}, until ${formatTime(`${offer.until}`)}`,
    royalty: unit.royalty,
    ...(await laterLifeFields(client, id)),
    seals: seals.join(", ") || "none",
    "installed in": parent && `${await serialOf(parent)} (${unit.slot})`,
    parts: parts.join(", ") || undefined,
    ...usageFields(await readUnitUsage(client, id)),
    "best before": bestBefore && `${bestBefore}`,
    order: order && shortId("ordr", order),
    job: shortId("job", unit.job),
    kit: kit && shortId("kit", kit),
    id: idToText("unit", id),
  };
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <unit>", {
    summary: "Show a unit's verified record, by serial number or id",
    examples: ["unit show WHEEL-HUB-1"],
  }).addOption(makerOption());
  onRead(show, sessionOf, async (task, text: string, flags: UnitFlags) => {
    const { id, record } = await findUnit(task, text, flags);
    const full = await privateRecord(task, id);
    const authenticity = await verifyAuthenticity(task.client.light, { unit: id });
    const { height } = authenticity;
    if (task.session.isJson)
      return task.out.record({
        authenticity: authenticityJson(authenticity),
        id: idToText("unit", id),
        height,
        isProven: true,
        isPublicPart: full === undefined,
        record: full === undefined ? toJson(publicUnits.value, record) : toJson(units.value, full),
      });
    const fields = await unitFields(task, id, full ?? record);
    task.out.note(...authenticityLines(authenticity));
    task.out.record(fields);
    if (full === undefined)
      task.out.note(
        "Only the public fields are shown. A party to the record can see the rest with --as NAME.",
      );
    task.out.verification(true);
    task.hint(`unit thread ${idToText("unit", id)}`);
  });
}

export function addUnitPassportTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "unit");
  const verify = defineTask(noun, "verify <unit>", {
    summary: "Check whether a unit is genuine",
    details:
      "Checks its seals, flags, parts and material against a genesis (see --trust). Takes a serial number, a unit id or a seal id, and needs no key. Exits with code 11 unless the result is genuine. For a channel's unit, pass the id or the .json proof file of its disclosure.",
    examples: ["unit verify WHEEL-HUB-1", "unit verify WHEEL-HUB-1 --maker mia --trust genesis.json"],
  }).addOption(makerOption());
  verify.action(async (text: string, flags: UnitFlags) => {
    const session = sessionOf(verify);
    // With --maker, the argument is a serial number, whatever it looks like.
    if (flags.maker === undefined && isDisclosureArgument(text))
      return requireVouched(printDisclosure(session, await openDisclosure(session, text)));
    const exact = flags.maker === undefined ? parseSubject(text) : undefined;
    // For a full id, a missing genesis or a failing node is a result ("unverified"), not an error.
    if (exact !== undefined && (await session.trusted()) === undefined)
      return await printAuthenticity(session, undefined, await verifyAuthenticity(undefined, exact));
    await withTask(session, {}, async (task) => {
      const subject = exact ?? (await findSubject(task, text, flags));
      await printAuthenticity(session, task.client, await verifyAuthenticity(task.client.light, subject));
    });
  });

  const thread = defineTask(noun, "thread <unit>", {
    summary: "Show a unit's verified digital thread",
    details: "Shows its origin, events and parts, verified against a genesis (see --trust).",
    examples: ["unit thread WHEEL-HUB-1"],
  }).addOption(makerOption());
  onRead(thread, sessionOf, async (task, text: string, flags: UnitFlags) => {
    const { id } = await findUnit(task, text, flags);
    const formatter = new ThreadFormatter(task.client.api, task.client.light.trusted);
    if (task.session.isJson) return task.out.record(await formatter.json(id));
    task.out.note(...(await formatter.lines(id)));
  });
  addShow(noun, sessionOf);
}
