/** N-123: the commands that check a unit. They need no key, only the id on the unit's label. */

import type { SerialItem } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import {
  type Authenticity,
  type AuthenticitySubject,
  NodePassportSource,
  parseSubject,
  readPassport,
  readUnitLinks,
  unlessRestricted,
  verifyAuthenticity,
} from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, toJson } from "@touchmark/core";
import {
  batches,
  designVersions,
  type PublicUnit,
  publicUnits,
  type Unit,
  type UnitDetails,
  unitDetails,
  units,
} from "@touchmark/state";
import {
  findPiece,
  findSerials,
  readUnitUsage,
  resolveBatchLabel,
  resolveSeal,
  sealsOnUnits,
  type TaskClient,
  unitProcessLines,
  versionTitle,
} from "@touchmark/tasks/internal";
import { confidentialValues } from "@touchmark/tasks/internal/files";
import {
  describeFailure,
  describeSerialStatus,
  findConfidentialResults,
  nameSerials,
} from "@touchmark/tasks/internal/production";
import { shownState, stateText } from "@touchmark/tasks/internal/reads";
import { usageFields } from "@touchmark/tasks/internal/service";
import { flagBadge, readUnitState, unitState } from "@touchmark/tasks/internal/units";
import { command, commands } from "../../session/command.ts";
import { findUnit, makerOption, type UnitFlags } from "../../session/find-unit.ts";
import { type Invocation, withInvocation } from "../../session/invocation.ts";
import { formatTime, type Row } from "../../terminal/output.ts";
import {
  isDisclosureArgument,
  openDisclosure,
  printDisclosure,
  requireVouched,
} from "../channels/disclosure-output.ts";
import {
  authenticityJson,
  authenticityLines,
  gtinText,
  leadingFields,
  passportName,
  printAuthenticity,
  printBatchItem,
  requireGenuine,
} from "./authenticity-output.ts";
import { laterLifeFields } from "./later-life.ts";
import { ThreadFormatter } from "./thread-formatter.ts";

async function findSubject(cli: Invocation, text: string, flags: UnitFlags): Promise<AuthenticitySubject> {
  if (text.startsWith("seal1")) return { seal: (await resolveSeal(cli.client, text)).id };
  return { unit: (await findUnit(cli, text, flags)).id };
}

async function describeStock(client: TaskClient, item: SerialItem | undefined) {
  return item && (await nameSerials(client, [item])).map(describeSerialStatus).join();
}

/** Prints the passport and returns its result, if the text is a batch's label, or names a piece that is not a unit. */
async function showBatchItem(
  { client, session }: Invocation,
  text: string,
  { maker }: UnitFlags,
): Promise<Authenticity | undefined> {
  const label = await resolveBatchLabel(client, text);
  const isSerial = label === undefined && maker === undefined && parseSubject(text) === undefined;
  const piece = isSerial ? await findPiece(client, text) : undefined;
  const subject = piece ? { piece: piece.token } : label;
  const passport = subject && (await readPassport(new NodePassportSource(client.api, client.light), subject));
  if (passport === undefined || passport.authenticity.unit !== undefined) return undefined;
  printBatchItem(session, passport, await describeStock(client, piece));
  return passport.authenticity;
}

async function describeParts(
  client: TaskClient,
  id: Id<"unit">,
  unit: PublicUnit & Partial<Unit & UnitDetails>,
) {
  const parts: string[] = [];
  const slots = unit.children ?? unit.parts ?? [];
  const known = slots.length === 0 ? [] : (await readUnitLinks(client, id, { parts: slots })).parts;
  for (const { slot } of slots) {
    const part = known.find((it) => it.slot === slot)?.unit;
    parts.push(`${slot}: ${part ? (await client.get(publicUnits, part))?.serial : "(private)"}`);
  }
  return parts.join(", ") || undefined;
}

async function unitFields(
  cli: Invocation,
  id: Id<"unit">,
  unit: PublicUnit & Partial<Unit & UnitDetails>,
  stock: string | undefined,
): Promise<Row> {
  const { client } = cli;
  const results = unit.isVerdictStated ? await findConfidentialResults(client, id) : undefined;
  const nameOf = (account: Id<"acct"> | undefined) => account && passportName(client, account);
  const serialOf = async (other: Id<"unit">) => (await client.get(publicUnits, other))?.serial;

  const parts = await describeParts(client, id, unit);
  const seals = (await sealsOnUnits(client, [id])).map(
    ({ seal, record }) => `${record.slot}: ${shortId("seal", seal)} ${record.status}`,
  );
  const version = await client.get(designVersions, unit.version).catch(ignoreDenial);
  const batch = unit.batch && (await client.get(batches, unit.batch));

  const { offer, parent, bestBefore, order, kit, job } = unit;
  const price = offer?.price && ` for ${await client.money(offer.price.amount, offer.price.currency)}`;
  const right = offer?.what === "both" ? "ownership and custody" : offer?.what;

  return {
    ...leadingFields({
      serial: unit.serial,
      title: await versionTitle(client, unit.version),
      version,
      maker: await nameOf(unit.maker),
      batch,
      unit,
      stock,
    }),
    "confidential results": (await confidentialValues(cli.client, results))?.[unit.serial],
    "failed because": await describeFailure(client, id, unit),
    gtin: await gtinText(client, id),
    status: stateText(shownState(unitState.badges, unit.status, flagBadge(unit))),
    flag: unit.flag === "none" ? undefined : unit.flag,
    owner: await nameOf(unit.owner),
    custodian: await nameOf(unit.custodian),
    "pledged to": await nameOf(unit.lien),
    contract: unit.contract && shortId("ctrt", unit.contract),
    offer:
      offer && `${right} to ${await nameOf(offer.to)}${price ?? ""}, until ${formatTime(`${offer.until}`)}`,
    royalty: version?.part ? undefined : unit.royalty,
    ...(job && (await laterLifeFields(client, id))),
    seals: seals.join(", ") || "none",
    "installed in": parent && `${await serialOf(parent)} (${unit.slot})`,
    parts,
    ...(job && usageFields(await readUnitUsage(client, id))),
    "best before": bestBefore && `${bestBefore}`,
    order: order && shortId("ordr", order),
    job: batch && batch.origin !== "machine" ? undefined : job && shortId("job", job),
    kit: kit && shortId("kit", kit),
    id: idToText("unit", id),
  };
}

const showCommand = command("unit show <unit>", {
  summary: "Show a unit's verified record, by serial number or id",
  examples: ["unit show WHEEL-HUB-1"],
  flags: [makerOption()],
}).onRead(async (cli, text: string, flags: UnitFlags) => {
  const item = await showBatchItem(cli, text, flags);
  if (item !== undefined) return item.checked.length === 0 ? requireGenuine(item) : undefined;

  const { id, record } = await findUnit(cli, text, flags);
  const full = await cli.client.get(units, id).catch(ignoreDenial);
  const details = full ? undefined : await unlessRestricted(record, cli.client.get(unitDetails, id));
  const authenticity = await verifyAuthenticity(cli.client.light, { unit: id });
  const { height } = authenticity;
  const privateRecord = full ?? details;

  if (cli.session.isJson) {
    return cli.out.record({
      authenticity: authenticityJson(authenticity),
      id: idToText("unit", id),
      height,
      isProven: true,
      isPublicPart: full === undefined,
      record:
        (full && toJson(units.value, full)) ??
        (details ? toJson(unitDetails.value, details) : toJson(publicUnits.value, record)),
    });
  }

  const found = flags.maker === undefined ? await findSerials(cli.client, text) : undefined;
  const own = found?.items.find((it) => it.record === idToText("unit", id));
  const stock = await describeStock(cli.client, own);
  const fields = await unitFields(cli, id, privateRecord ?? record, stock);
  cli.out.note(...authenticityLines(authenticity));
  const state = full && (await readUnitState(cli.client, full, idToText("unit", id)));
  cli.out.record(state ? { ...fields, status: stateText(state) } : fields);

  const process = privateRecord ? await unitProcessLines(cli.client, id) : [];
  if (process.length > 0) cli.out.note("Process", ...process.map((it) => `  ${it}`));

  if (full === undefined) {
    cli.out.note("Only the public fields are shown. A party to the record can see the rest with --as NAME.");
  }
  cli.out.verification(true);
  if (privateRecord) cli.hint(`unit thread ${idToText("unit", id)}`);
});

const verifyCommand = command("unit verify <unit>", {
  summary: "Verify a unit's records",
  details:
    "Checks its seals, flags, parts and material against a genesis (see --trust). A unit id, a seal id, or the label of a piece or batch needs no key. The unit's parties can also give its serial number. It does not check the item itself, as `unit seal scan` does. Exits with code 11 unless the records are sound and the unit has an active seal. For a channel's unit, pass the id or the .json proof file of its disclosure.",
  examples: ["unit verify WHEEL-HUB-1", "unit verify WHEEL-HUB-1 --maker mia --trust genesis.json"],
  flags: [makerOption()],
}).onSession(async (session, text: string, flags: UnitFlags) => {
  // With --maker, the argument is a serial number, whatever it looks like.
  if (flags.maker === undefined && isDisclosureArgument(text)) {
    return requireVouched(printDisclosure(session, await openDisclosure(session, text)));
  }
  const exact = flags.maker === undefined ? parseSubject(text) : undefined;
  // For a full id, a missing genesis or a failing node is a result ("unverified"), not an error.
  if (exact !== undefined && (await session.trusted()) === undefined) {
    return await printAuthenticity(session, undefined, await verifyAuthenticity(undefined, exact));
  }
  await withInvocation(session, session.readFlags, async (cli) => {
    const item = await showBatchItem(cli, text, flags);
    if (item !== undefined) return requireGenuine(item);
    const subject = exact ?? (await findSubject(cli, text, flags));
    await printAuthenticity(session, cli.client, await verifyAuthenticity(cli.client.light, subject));
  });
});

const threadCommand = command("unit thread <unit>", {
  summary: "Show a unit's verified digital thread",
  details: "Shows its origin, events and parts, verified against a genesis (see --trust).",
  examples: ["unit thread WHEEL-HUB-1"],
  flags: [makerOption()],
}).onRead(async (cli, text: string, flags: UnitFlags) => {
  cli.session.readAccess.warnIfAnonymous();
  const { id } = await findUnit(cli, text, flags);
  const formatter = new ThreadFormatter(cli.client);
  if (cli.session.isJson) return cli.out.record(await formatter.json(id));
  cli.out.note(...(await formatter.lines(id)));
});

export const addUnitPassportCommands = commands(verifyCommand, threadCommand, showCommand);
