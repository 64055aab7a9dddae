/** Finds, verifies and prints a disclosure, for every command that accepts one. */
import { existsSync } from "node:fs";
import {
  type DisclosureReport,
  isDisclosureProof,
  NodePassportSource,
  type ReportSection,
  readDisclosure,
  refreshTrust,
  reportOf,
  type VerifiedDisclosure,
  verifyDisclosureProof,
  withCurrentStatus,
} from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { disclosures } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { withInvocation } from "../../session/invocation.ts";
import type { Session } from "../../session/session.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readJson } from "../../terminal/files.ts";

const DISCLOSURE_PREFIX = "dscl1";

/** Whether an argument is a disclosure's id or a proof file, and not a serial number. */
export function isDisclosureArgument(text: string): boolean {
  return text.startsWith(DISCLOSURE_PREFIX) || (text.endsWith(".json") && existsSync(text));
}

/** Verifies a disclosure, given by its id, an id prefix or a proof file, against the main chain's genesis. */
export function openDisclosure(session: Session, text: string): Promise<VerifiedDisclosure> {
  return withInvocation(session.on(undefined), {}, async ({ client }) => {
    const { api, light, options } = client;
    const main = new NodePassportSource(api, light);
    if (!existsSync(text) && text.startsWith(DISCLOSURE_PREFIX)) {
      const { id } = await resolve(client, disclosures, text);
      return await readDisclosure(main, id);
    }

    const json = await readJson(session.io, text);
    if (!isDisclosureProof(json)) {
      throw usageError(
        `${text} is not the proof file of a disclosure`,
        "Use a file from `touchmark channel disclose --out`, or an id that starts with dscl1.",
      );
    }

    await refreshTrust(options.trusted, NATIVE_CRYPTO);
    const verified = await verifyDisclosureProof(options.trusted, json, NATIVE_CRYPTO);
    return await withCurrentStatus(main, verified);
  });
}

function headline({ result, channel, vouchers }: DisclosureReport): string {
  const origin = `a record of the private channel ${channel}, not of the main chain`;
  return result === "vouched"
    ? `VOUCHED FOR by ${vouchers}: ${origin}`
    : `${result.toUpperCase()}: ${origin}`;
}

function fieldsOf({ rows }: ReportSection) {
  return Object.fromEntries(
    rows.map(([label, value]) => [
      label.toLowerCase(),
      typeof value === "string" ? value : timeToText(value),
    ]),
  );
}

function disclosureJson(disclosure: VerifiedDisclosure, report: DisclosureReport) {
  const { id, subject, channel, vouchers, height, time, choices } = disclosure;
  const { result, reasons, warnings, sections, notChecked } = report;
  return {
    disclosure: idToText("dscl", id),
    kind: subject.kind,
    result,
    reasons,
    warnings,
    height,
    time,
    channel: { id: idToText("chan", channel.id), name: channel.name, status: channel.status },
    vouchers: vouchers.map((it) => ({ ...it, account: idToText("acct", it.account) })),
    hasEvidence: choices !== undefined,
    records: sections.map((it) => ({ title: it.title, fields: fieldsOf(it) })),
    notChecked,
  };
}

export function printDisclosure({ out, isJson }: Session, disclosure: VerifiedDisclosure): DisclosureReport {
  const report = reportOf(disclosure);
  if (isJson) {
    out.record(disclosureJson(disclosure, report));
    return report;
  }
  out.note(headline(report), ...[...report.reasons, ...report.warnings].map((it) => `  ${it}`));
  for (const section of [...report.sections, report.origin]) {
    out.note("", `${section.title}:`);
    out.record(fieldsOf(section));
  }
  out.note("", "Not checked:", ...report.notChecked.map((it) => `  ${it}`));
  return report;
}

/** Gives the command a non-zero exit code unless the channel's members vouch for a sound record. */
export function requireVouched({ result, vouchers, isClientOutdated }: DisclosureReport): void {
  if (result === "vouched") return;

  const needsUpgrade = result === "unverified" && isClientOutdated;
  const advice = needsUpgrade
    ? "Install the current release of Touchmark, and repeat the command before you rely on this record."
    : `Do not rely on this record. Contact the channel's members: ${vouchers}.`;
  throw new CliError("NOT_GENUINE", EXIT.notGenuine, `the result is "${result}"`, advice);
}
