/** Prints the authenticity result, which comes first wherever a unit or seal is shown. */
import { ApiError, ClientError } from "@touchmark/client";
import {
  type Authenticity,
  describeFurtherSeal,
  designTitle,
  FAULT_TEXT,
  formerPartName,
  isOnlyUnavailable,
  isOnlyUnpaid,
  isOnlyUnsealed,
  isPrivatePerson,
  isTap,
  ORIGIN_TEXT,
  type Passport,
  PRIVATE_CUSTOMER,
  unitGtin,
  unlessRestricted,
} from "@touchmark/client/light";
import { shortId, timeToText } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Batch, participants } from "@touchmark/state";
import {
  describeQuality,
  participantName,
  readUnitUsage,
  type TaskClient,
  versionTitle,
} from "@touchmark/tasks/internal";
import { describeFailure } from "@touchmark/tasks/internal/production";
import type { Session } from "../../session/session.ts";
import { CliError, EXIT } from "../../terminal/errors.ts";
import { formatTime, type Row } from "../../terminal/output.ts";

export function authenticityJson(authenticity: Authenticity): Row {
  const { result, isPresent, furtherSeal, reasons, recalls, checked, notChecked, unit, height, time } =
    authenticity;
  return {
    result,
    isPresent,
    furtherSeal,
    reasons,
    checked,
    recalls: recalls.map((it) => ({
      recall: idToText("rcll", it.id),
      unit: unit && idToText("unit", it.unit),
      reason: it.record.reason,
      isInPart: it.isInPart,
      remedy: it.remedy?.kind,
    })),
    notChecked,
    unit: unit && idToText("unit", unit),
    height,
    time,
  };
}

/** A participant as a passport names it. */
export async function passportName(client: TaskClient, id: Id<"acct">): Promise<string> {
  const record = await client.get(participants, id);
  return record !== undefined && isPrivatePerson(record)
    ? PRIVATE_CUSTOMER
    : await participantName(client, id);
}

/** Only a passed chip check is reported as genuine. */
function headline(authenticity: Authenticity): string {
  const { result, isPresent, furtherSeal, challenge } = authenticity;
  if (isOnlyUnsealed(authenticity)) {
    return "NO SEAL: the records are verified, but only a seal can show that an item is genuine";
  }
  if (isOnlyUnavailable(authenticity)) {
    return "UNAVAILABLE: the node lacks some records, so it cannot show whether the unit is genuine";
  }
  if (isOnlyUnpaid(authenticity)) return "NOT PAID: the designer has not been paid for this unit";
  if (result === "unverified" && challenge?.kind === "replayed") return "REPLAYED";
  if (result !== "genuine") return result.toUpperCase();

  if (furtherSeal !== undefined) {
    return `RECORDS VERIFIED, item not checked. ${describeFurtherSeal(furtherSeal)}`;
  }
  if (isTap(challenge)) return "GENUINE: the record is sound, and the tap is fresh";
  return isPresent
    ? "GENUINE: the record is sound, and its chip answered a new challenge"
    : "RECORDS VERIFIED, item not checked: only a chip challenge shows that an item is genuine";
}

/** The result and its reasons, followed by an empty line. */
export function authenticityLines(authenticity: Authenticity): readonly string[] {
  const reasons = authenticity.reasons.map(({ subject, message }) => `  ${subject}: ${message}`);
  return [headline(authenticity), ...reasons, ""];
}

/** The age of the evidence, and what the result does and does not cover. */
export function scopeLines({ checked, notChecked, height, time }: Authenticity): readonly string[] {
  const section = (title: string, items: readonly string[]) =>
    items.length === 0 ? [] : [title, ...items.map((it) => `  ${it}`)];
  return [
    ...section(`Checked at height ${height} (${formatTime(`${time}`)}):`, checked),
    ...section("Not checked:", notChecked),
  ];
}

/** A unit's proven GTIN and serial number, as GS1 prints them under a barcode. */
export async function gtinText(client: TaskClient, unit: Id<"unit">): Promise<string | undefined> {
  const found = await unitGtin(client, unit);
  return found && `(01) ${found.gtin} (21) ${found.serial}`;
}

/** A node that fails now must not hide the result. */
function orElse(text: Promise<string>, fallback: string): Promise<string> {
  return text.catch((error: unknown) => {
    if (error instanceof ApiError || error instanceof ClientError) return fallback;
    throw error;
  });
}

/** Names the maker, because a serial number is unique only per maker. */
async function unitFields(client: TaskClient, { unit, unitRecord }: Authenticity): Promise<Row> {
  if (unit === undefined || unitRecord === undefined) return {};
  const { serial, version, maker, status } = unitRecord;

  const faults = await orElse(
    unlessRestricted(unitRecord, readUnitUsage(client, unit)).then((usage) =>
      (usage?.faults ?? []).map((it) => FAULT_TEXT[it]).join(", "),
    ),
    "unknown, because the node did not prove the unit's usage",
  );
  const failure = await orElse(
    describeFailure(client, unit, unitRecord).then((it) => it ?? ""),
    "unknown, because the node did not prove the inspection",
  );
  const gtin = await orElse(
    gtinText(client, unit).then((it) => it ?? ""),
    "unknown, because the node did not prove it",
  );

  return {
    serial,
    ...(gtin !== "" && { gtin }),
    design: await orElse(versionTitle(client, version), shortId("vers", version)),
    maker: await orElse(participantName(client, maker), idToText("acct", maker)),
    ...(unitRecord.passport === "restricted" && { passport: "restricted" }),
    status,
    inspection: describeQuality(unitRecord),
    ...(failure !== "" && { "failed because": failure }),
    ...(faults !== "" && { faults }),
    id: idToText("unit", unit),
  };
}

/** Prints the result with its unit. Throws unless it is genuine. `client` is undefined without a genesis. */
export async function printAuthenticity(
  { out, isJson }: Pick<Session, "out" | "isJson">,
  client: TaskClient | undefined,
  authenticity: Authenticity,
): Promise<void> {
  const fields = client === undefined ? {} : await unitFields(client, authenticity);
  out.note(...authenticityLines(authenticity));
  out.record(isJson ? { authenticity: authenticityJson(authenticity), ...fields } : fields);
  out.note(...(Object.keys(fields).length > 0 ? [""] : []), ...scopeLines(authenticity));
  requireGenuine(authenticity);
}

function deviationFields({ hasDeviation }: Pick<Batch, "hasDeviation">): Row {
  return hasDeviation ? { deviation: "The material differs from the bill" } : {};
}

function batchFields(batch: Batch | undefined): Row {
  if (batch === undefined) return {};
  return {
    batch: batch.number,
    "made on": timeToText(batch.madeOn).split("T")[0],
    evidence: ORIGIN_TEXT[batch.origin],
    ...deviationFields(batch),
    ...(batch.verdict === "FAIL" && { warning: "The batch failed its inspection" }),
  };
}

interface ItemFacts {
  readonly serial: string | undefined;
  readonly title: string;
  readonly version: Parameters<typeof formerPartName>[0] | undefined;
  readonly maker: string | undefined;
  readonly batch: Batch | undefined;
  readonly unit: NonNullable<Passport["product"]>["unit"];
  /** Where the caller's own item is, according to the node. */
  readonly stock: string | undefined;
}

/** The first facts of an item, which are the same for a piece and a unit. */
export function leadingFields({ serial, title, version, maker, batch, unit, stock }: ItemFacts): Row {
  return {
    serial,
    [version?.part ? "part" : "design"]: title,
    "name at production": version && formerPartName(version, unit),
    maker,
    ...batchFields(batch),
    ...deviationFields(unit),
    stock: stock && `${stock} (not verified)`,
    passport: unit.passport,
    inspection: describeQuality(unit),
  };
}

/** Prints the passport of a batch, or of a piece that is not a unit. */
export function printBatchItem(
  { out, isJson }: Pick<Session, "out" | "isJson">,
  { authenticity, product }: Passport,
  stock: string | undefined,
): void {
  const fields = product?.batchItem && {
    ...leadingFields({
      serial: "piece" in product.batchItem.subject ? product.unit.serial : undefined,
      title: designTitle(product.design),
      version: product.design.record,
      maker: product.maker.name,
      batch: product.batch,
      unit: product.unit,
      stock,
    }),
    machine: product.machine?.model,
    materials: product.materials.map((it) => it.record.class).join(", ") || undefined,
    certificates:
      product.certificates
        .map(
          (it) => `${it.standard} ${it.record.verdict} (${it.status})${it.covers ? ` for ${it.covers}` : ""}`,
        )
        .join(", ") || undefined,
  };
  out.note(...authenticityLines(authenticity));
  out.record({ ...(isJson && { authenticity: authenticityJson(authenticity) }), ...fields });
  out.note("", ...scopeLines(authenticity));
}

const ADVICE: Readonly<Partial<Record<Authenticity["reasons"][number]["code"], string>>> = {
  CHALLENGE_FAILED: "Scan the chip again. If the ledger refuses the proof again, do not accept the item.",
  NO_SEAL:
    "Its owner can attach one with `touchmark unit seal attach`. Until then, do not rely on this record.",
  SEAL_NOT_ACTIVATED:
    "The order's inspector or buyer, or an independent participant, must run `touchmark unit seal activate`, or `touchmark unit ntag activate` for an NFC tag.",
  ROYALTY_UNPAID:
    "If you are the buyer or the maker of the unit's open order, repeat the command with --as NAME. Otherwise do not accept it until its maker has paid the royalty.",
  NO_GENESIS: "Pass the network's genesis file with --trust GENESIS.",
  NOT_PROVEN:
    "Run `touchmark config network trust`, which checks the trusted validators and says how to renew them. Otherwise check the genesis file, or choose another node with --node URL.",
  NOT_FOUND: "Check the id, and that you are using the right network.",
};

/** A node that sends an unreadable response can also claim a later version, so another node may help. */
const OUTDATED_ADVICE =
  "Install the current release of Touchmark, and repeat the command before you accept the item. If you already have that release, choose another node with --node URL.";

function adviceOf({ code, isClientOutdated }: Authenticity["reasons"][number]): string | undefined {
  return isClientOutdated ? OUTDATED_ADVICE : ADVICE[code];
}

function notGenuineError(message: string, advice: string): CliError {
  return new CliError("NOT_GENUINE", EXIT.notGenuine, message, advice);
}

/** Gives the command a non-zero exit code unless the result is genuine, and any chip check shows the item. */
export function requireGenuine(authenticity: Authenticity): void {
  const { result, reasons, challenge, furtherSeal } = authenticity;
  if (result === "genuine") {
    if (challenge === undefined || furtherSeal === undefined) return;
    throw notGenuineError("this seal does not identify the unit", describeFurtherSeal(furtherSeal));
  }

  if (result === "recalled") {
    throw notGenuineError(
      "the unit is recalled, or contains a recalled part",
      "Follow the recall's instructions. The owner can ask for a refund with `touchmark service recall request RECALL`.",
    );
  }
  if (result === "quality warning") {
    throw notGenuineError(
      "the item has a quality warning",
      "Ask the seller or the maker whether it is fit for use.",
    );
  }
  if (isOnlyUnavailable(authenticity)) {
    throw notGenuineError("the unit's records are unavailable", "Choose another node with --node URL.");
  }

  // The reason that ended the check comes last.
  const fixes = result === "unverified" ? reasons.flatMap((it) => adviceOf(it) ?? []) : [];
  const advice = fixes.at(-1) ?? "Do not accept the item as genuine. Contact its maker or the seal's issuer.";
  const message = isOnlyUnsealed(authenticity) ? "the unit has no seal" : `the result is "${result}"`;
  throw notGenuineError(message, advice);
}
