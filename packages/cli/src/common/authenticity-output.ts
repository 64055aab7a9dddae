/** N-163: prints the authenticity result, which comes first wherever a unit or seal is shown. */
import {
  type Authenticity,
  type AuthenticitySubject,
  idFromText,
  idToText,
  isRejection,
} from "@touchmark/client";
import { CliError, EXIT } from "./errors.ts";
import { formatTime, type Row } from "./output.ts";

/** Undefined unless the text is the id of a unit or a seal. */
export function parseSubject(text: string): AuthenticitySubject | undefined {
  const [unit, seal] = [idFromText("unit", text), idFromText("seal", text)];
  if (!isRejection(unit)) return { unit };
  return isRejection(seal) ? undefined : { seal };
}

export function authenticityJson(authenticity: Authenticity): Row {
  const { result, isPresent, reasons, checked, notChecked, unit, height, time } = authenticity;
  return {
    result,
    isPresent,
    reasons,
    checked,
    notChecked,
    unit: unit && idToText("unit", unit),
    height,
    time,
  };
}

function headline({ result, isPresent }: Authenticity): string {
  if (result !== "genuine") return result.toUpperCase();
  return isPresent
    ? "GENUINE: the record is sound, and its chip answered a new challenge"
    : "GENUINE: the record is sound. Only a chip challenge shows that an item is this unit";
}

/** The result and its reasons, followed by an empty line. */
export function authenticityLines(authenticity: Authenticity): readonly string[] {
  const reasons = authenticity.reasons.map(({ subject, message }) => `  ${subject}: ${message}`);
  return [headline(authenticity), ...reasons, ""];
}

/** The unit, the age of the evidence, and what the result does and does not cover. */
export function scopeLines({
  unit,
  unitRecord,
  checked,
  notChecked,
  height,
  time,
}: Authenticity): readonly string[] {
  const section = (title: string, items: readonly string[]) =>
    items.length === 0 ? [] : [title, ...items.map((it) => `  ${it}`)];
  const description =
    unitRecord && `serial ${unitRecord.serial}, ${unitRecord.status}, quality ${unitRecord.quality}`;
  return [
    ...(unit === undefined || description === undefined ? [] : [`${idToText("unit", unit)}: ${description}`]),
    ...section(`Checked at height ${height} (${formatTime(`${time}`)}):`, checked),
    ...section("Not checked:", notChecked),
  ];
}

const ADVICE: Readonly<Partial<Record<Authenticity["reasons"][number]["code"], string>>> = {
  CHALLENGE_FAILED: "Scan the chip again. If the ledger refuses the proof again, do not accept the item.",
  NO_GENESIS: "Pass the network's genesis file with --trust GENESIS.",
  NOT_PROVEN: "Check the genesis file, or choose another node with --node URL.",
  NOT_FOUND: "Check the id, and that you are using the right network.",
};

/** Gives the command a non-zero exit code unless the result is genuine. */
export function requireGenuine({ result, reasons }: Authenticity): void {
  if (result === "genuine") return;
  // The reason that ended the check comes last.
  const fixes = result === "unverified" ? reasons.flatMap((it) => ADVICE[it.code] ?? []) : [];
  const advice = fixes.at(-1) ?? "Do not accept the item as genuine. Contact its maker or the seal's issuer.";
  throw new CliError("NOT_GENUINE", EXIT.notGenuine, `the result is "${result}"`, advice);
}
