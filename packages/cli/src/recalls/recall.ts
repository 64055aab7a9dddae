/** The commands for the issuer of a recall, and for anyone who follows or extends one. */

import { completionOf, getRecallProgress, listRecalledUnits, SEARCH_PAGE_MAX } from "@touchmark/api";
import { shortId, timeFromText } from "@touchmark/client/text";
import { type Id, idToText, type Nanos, toJson } from "@touchmark/core";
import {
  certificates,
  jobs,
  machines,
  RECALL_UNITS_MAX,
  type RecallSource,
  recallFunds,
  recalls,
} from "@touchmark/state";
import { participantName, resolve, resolveAnyLot, resolveVersion } from "@touchmark/tasks";
import { hashFile } from "@touchmark/tasks/files";
import {
  describeRecallSource,
  type Extension,
  extendRecall,
  fundRecall,
  openRecall,
  resolveRecall,
  withdrawRecall,
} from "@touchmark/tasks/recalls";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import { findUnits, makerOption, type UnitFlags } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";

const EXAMPLE = '"May crack in frost"';

interface OpenFlags extends UnitFlags {
  readonly lot?: string;
  readonly design?: string;
  readonly job?: string;
  readonly machine?: string;
  readonly from?: string;
  readonly to?: string;
  readonly unit?: readonly string[];
  readonly reason: string;
  readonly notice?: string;
  readonly certificate?: readonly string[];
}

function parseTime(flag: string, text: string | undefined): Nanos {
  const time = text === undefined ? undefined : timeFromText(text, Date.now());
  if (time !== undefined) return time;
  throw usageError(`--machine needs a valid ${flag}`, "Write a past time such as 2026-03-31T12:00Z.");
}

async function sourceOf(cli: Invocation, flags: OpenFlags): Promise<RecallSource> {
  const { client } = cli;
  const { lot, design, job, machine, unit = [] } = flags;
  if ([lot, design, job, machine, unit[0]].filter((it) => it !== undefined).length !== 1)
    throw usageError("name one source to recall", "Use one of --lot, --design, --job, --machine and --unit.");
  if (lot !== undefined) return { kind: "lot", id: (await resolveAnyLot(client, lot)).id };
  if (design !== undefined) return { kind: "version", id: (await resolveVersion(client, design)).id };
  if (job !== undefined) return { kind: "job", id: (await resolve(client, jobs, job)).id };
  if (machine !== undefined) {
    const period = { from: parseTime("--from", flags.from), to: parseTime("--to", flags.to) };
    return { kind: "machine", id: (await resolve(client, machines, machine)).id, ...period };
  }
  if (unit.length > RECALL_UNITS_MAX)
    throw usageError(
      `${unit.length} units exceed the limit of ${RECALL_UNITS_MAX}`,
      "Recall their job or lot.",
    );
  return { kind: "units", ids: await findUnits(cli, unit, flags) };
}

/** Text output leaves out a count of zero. */
function extensionFields({ session }: Invocation, recall: Id<"rcll">, { links, parts }: Extension): Row {
  const shown = (count: number) => (session.isJson || count > 0 ? count : undefined);
  return { recall: idToText("rcll", recall), links: shown(links), parts: shown(parts) };
}

function addOpen(noun: Command, sessionOf: SessionOf): void {
  const open = defineCommand(noun, "open", {
    summary: "Recall what you made or certified, and everything that was made from it",
    details:
      "Opens the recall, then extends it through splits, merges, jobs and assemblies. If it is interrupted, repeat the command.",
    examples: [
      `service recall create --lot PVDF --reason ${EXAMPLE} --as sue`,
      'service recall create --design "Wheel hub" --reason "Spokes fail" --as ada',
    ],
  })
    .option("--lot <lot>", "A lot that you supplied")
    .option("--design <design>", "A version of your design")
    .option("--job <job>", "A job that you ran, or that made your design")
    .option("--machine <serial>", "The jobs that your machine ran between --from and --to")
    .option("--from <time>", "The start of the machine's period")
    .option("--to <time>", "The end of the machine's period")
    .option("--unit <unit>", `A unit. Repeat the flag for up to ${RECALL_UNITS_MAX} units`, collect)
    .addOption(makerOption())
    .addOption(requiredOption("--reason <text>", "The defect and what holders should do. It is public"))
    .option("--notice <file>", "The full notice. Only its digest is recorded")
    .option("--certificate <id>", "As a certifier, your certificate of the source or of its design", collect);
  onWrite(open, sessionOf, async (cli, flags: OpenFlags) => {
    const { client } = cli;
    const source = await sourceOf(cli, flags);
    const own = await Promise.all((flags.certificate ?? []).map((it) => resolve(client, certificates, it)));
    const notice =
      flags.notice === undefined ? undefined : (await hashFile(await fileInput(flags.notice))).digest;
    const input = { source, reason: flags.reason, notice, certificates: own.map((it) => it.id) };
    const { recall, ...extension } = await openRecall(client, input);
    const id = shortId("rcll", recall);
    cli.done({
      message: `Recalled ${await describeRecallSource(client, source)}.`,
      fields: extensionFields(cli, recall, extension),
      next: [`service recall units ${id}`, `service recall fund ${id} --per-unit AMOUNT --units COUNT`],
    });
  });
}

interface FundFlags {
  readonly perUnit: string;
  readonly units: string;
  readonly currency?: string;
  readonly expires: string;
}

function addChanges(noun: Command, sessionOf: SessionOf): void {
  const extend = defineCommand(noun, "extend <recall>", {
    summary: "Extend a recall to the lots, jobs and assemblies that it has not reached",
    details: "Anyone can run this, any number of times. After a withdrawal, it clears the assemblies.",
    examples: [`service recall extend ${EXAMPLE} --as cy`],
  });
  onWrite(extend, sessionOf, async (cli, text: string) => {
    const recall = await resolveRecall(cli.client, text);
    const extension = await extendRecall(cli.client, recall);
    const isUnchanged = extension.links + extension.parts === 0;
    const message = isUnchanged ? "The node's index found nothing to extend." : "Extended the recall.";
    cli.done({ message, fields: extensionFields(cli, recall, extension) });
  });

  const fund = defineCommand(noun, "fund <recall>", {
    summary: "Escrow refunds that the owners of recalled units can claim",
    examples: [`service recall fund ${EXAMPLE} --per-unit 4.50 --units 20 --as sue`],
  })
    .addOption(requiredOption("--per-unit <amount>", "The refund for one unit"))
    .addOption(requiredOption("--units <count>", "How many refunds to escrow"))
    .option("--currency <code>", "Currency of the refunds (default: the network's only one)")
    .option("--expires <duration>", "When the unclaimed money returns to you", "180d");
  onWrite(fund, sessionOf, async (cli, text: string, flags: FundFlags) => {
    const recall = await resolveRecall(cli.client, text);
    const { amount: perUnit, currency } = await cli.money(flags.perUnit, flags.currency);
    const units = parseInteger("--units", flags.units, 1, Number.MAX_SAFE_INTEGER);
    const openFor = parsePeriod("--expires", flags.expires);
    await fundRecall(cli.client, { recall, currency: currency.code, perUnit, units, openFor });
    cli.done({
      message: `Escrowed ${await cli.client.money(perUnit * units, currency.code)} for refunds.`,
      next: [`service recall show ${shortId("rcll", recall)}`],
    });
  });

  const withdraw = defineCommand(noun, "withdraw <recall>", {
    summary: "Withdraw your recall",
    examples: [`service recall cancel ${EXAMPLE} --as sue`],
  });
  onWrite(withdraw, sessionOf, async (cli, text: string) => {
    const recall = await resolveRecall(cli.client, text);
    const extension = await withdrawRecall(cli.client, recall);
    cli.done({ message: "Withdrew the recall.", fields: extensionFields(cli, recall, extension) });
  });
}

async function showRecall(cli: Invocation, text: string): Promise<void> {
  const { client, out } = cli;
  const { id, record } = await resolve(client, recalls, text);
  const fund = await client.get(recallFunds, id);
  // The counts need a sign-in and an index. The recall itself is public, and must be shown without them.
  const progress = await client.api.call(getRecallProgress, { id }).catch((error: unknown) => {
    cli.warn(
      `The node did not report the recall's progress: ${error instanceof Error ? error.message : error}`,
    );
    return undefined;
  });
  if (cli.session.isJson) {
    const proven = { record: toJson(recalls.value, record), fund: fund && toJson(recallFunds.value, fund) };
    return out.record({ id: idToText("rcll", id), ...proven, progress });
  }
  out.record({
    reason: record.reason,
    status: record.status,
    source: await describeRecallSource(client, record.source),
    issuer: `${await participantName(client, record.issuer)} (${record.as})`,
    opened: `${record.openedAt}`,
    refund: fund && `${await client.money(fund.perUnit, fund.currency)} per unit`,
    "claim by": fund && `${fund.until}`,
    id: idToText("rcll", id),
  });
  out.verification(true);
  if (progress === undefined) return;
  const { units, repaired, replaced, refunded, outOfService, pendingLinks } = progress;
  out.note("", "According to the node's index:");
  out.record({
    ...{ units, repaired, replaced, refunded, "out of service": outOfService },
    completion: `${completionOf(progress)}%`,
    "missing links": pendingLinks || undefined,
  });
  cli.hint(`recall ${pendingLinks > 0 ? "extend" : "units"} ${shortId("rcll", id)}`);
}

async function listUnits(cli: Invocation, text: string): Promise<void> {
  const { client, session } = cli;
  const recall = await resolveRecall(client, text);
  const names = new Map<string, Promise<string>>();
  const nameOf = (id: Id<"acct">) => {
    const key = idToText("acct", id);
    const name = session.isJson ? Promise.resolve(key) : (names.get(key) ?? participantName(client, id));
    names.set(key, name);
    return name;
  };
  const rows: Row[] = [];
  let after: string | undefined;
  do {
    const page = await client.api.call(listRecalledUnits, {
      id: recall,
      limit: SEARCH_PAGE_MAX,
      ...(after && { after }),
    });
    for (const { id, serial, status, assemblies, owner, custodian, remedy } of page.items) {
      const holders = {
        owner: owner && (await nameOf(owner)),
        custodian: custodian && (await nameOf(custodian)),
      };
      const inside = session.isJson
        ? assemblies.map((it) => idToText("unit", it.id))
        : assemblies.map((it) => it.serial).join(" in ");
      rows.push({ id: idToText("unit", id), serial, status, assemblies: inside, ...holders, remedy });
    }
    after = page.next;
  } while (after !== undefined);
  const columns = ["serial", "status", "assemblies", "owner", "custodian", "remedy"];
  cli.out.list(columns, rows, "The recall has reached no unit that you may see.", { csvColumns: ["id"] });
  cli.out.unproven("`touchmark unit verify UNIT` verifies a unit.");
}

export function addRecallCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "service recall");
  addOpen(noun, sessionOf);
  addChanges(noun, sessionOf);
  const show = {
    summary: "Show a recall and its completion rate",
    examples: [`service recall show ${EXAMPLE}`],
  } as const;
  onRead(defineCommand(noun, "show <recall>", show), sessionOf, showRecall);
  const units = defineCommand(noun, "units <recall>", {
    summary: "List the recalled units with their assemblies, holders and remedies",
    details: "If the node restricts reading, it names the holders only of units that you may read.",
    examples: [`service recall units ${EXAMPLE}`],
  });
  onRead(withCsv(units), sessionOf, listUnits);
}
