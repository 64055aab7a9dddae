import { InputError } from "@touchmark/client";
import { parseNamedMeasurement, shortId } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  designVersions,
  JOB_UNITS_MAX,
  type Job,
  jobs,
  type Lot,
  licences,
  lots,
  machines,
  type Order,
  orders,
} from "@touchmark/state";
import { onlyChoice, resolve, versionTitle } from "@touchmark/tasks";
import { documentDigest } from "@touchmark/tasks/files";
import {
  actingMachine,
  endJob,
  finishJob,
  type JobPurpose,
  type OpenJobInput,
  openAndStartJob,
  openJob,
  recordStep,
  startJob,
  unplannedUnits,
} from "@touchmark/tasks/production";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import { findMachine, optionalPeriod, orElse } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { collect, parseInteger } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { addQifInspectCommands } from "./qif.ts";

async function digestOfFile(path: string | undefined): Promise<Digest | undefined> {
  return path === undefined ? undefined : await documentDigest(await fileInput(path));
}

function parseCount(flag: string, text: string | undefined, min: number): number | undefined {
  return text === undefined ? undefined : parseInteger(flag, text, min, JOB_UNITS_MAX);
}

async function jobOfOrder(cli: Invocation, order: Order, statuses: readonly Job["status"][]) {
  const fitting: Id<"job">[] = [];
  for (const id of order.jobs)
    if (statuses.includes((await cli.client.require(jobs, id)).status)) fitting.push(id);
  return onlyChoice(fitting, { plural: "jobs", flag: "its id" }, (id) => shortId("job", id));
}

/** Takes the title of the job's design, its id, or the id of its order. */
async function findJob(
  cli: Invocation,
  text: string,
  ...statuses: readonly Job["status"][]
): Promise<Id<"job">> {
  const { client } = cli;
  const that = `of yours that is ${statuses.join(" or ")}`;
  if (text.startsWith("ordr1")) {
    const id = await jobOfOrder(cli, (await resolve(client, orders, text)).record, statuses);
    if (id !== undefined) return id;
    throw new InputError(`the order has no job ${that}`, `Run \`touchmark job start ${text}\`.`, "NOT_FOUND");
  }
  const [me, machine] = [await client.me(), await actingMachine(client)];
  const where = (it: Job) =>
    equalBytes(it.maker, me) && equalBytes(it.machine, machine ?? it.machine) && statuses.includes(it.status);
  return (await resolve(client, jobs, text, { where, that })).id;
}

async function findOrder(cli: Invocation, text: string) {
  const { client } = cli;
  const me = await client.me();
  const isUnfinished = (it: Order) =>
    equalBytes(it.terms.maker, me) && ["PLACED", "ACCEPTED", "MAKING"].includes(it.status);
  const needsJob = async (it: Order) =>
    isUnfinished(it) &&
    it.status !== "PLACED" &&
    ((await unplannedUnits(client, it)) > 0 || (await jobOfOrder(cli, it, ["OPEN"])) !== undefined);
  const that = "for you to make";
  return await orElse(resolve(client, orders, text, { where: needsJob }), () =>
    resolve(client, orders, text, { where: isUnfinished, that }),
  ).catch((error: unknown) => {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const advice = `${error.advice}\nTo make a design without an order, add --stock or --test.`;
    throw new InputError(error.message, advice, error.code);
  });
}

interface OpenFlags {
  readonly stock?: boolean;
  readonly test?: boolean;
  readonly qty?: string;
  readonly spare?: string;
  readonly machine?: string;
  readonly lot?: readonly string[];
  readonly settings?: string;
  readonly licence?: string;
  readonly due?: string;
  readonly file?: string;
}

function withOpenFlags(command: Command): Command {
  return command
    .addOption(
      new Option("--stock", "Make units for your own stock, and pay their royalties").conflicts("test"),
    )
    .option("--test", "Make test units, to prove machine settings for a kit")
    .option("--qty <count>", "How many units (default: what the order still needs, or 1)")
    .option("--spare <count>", "Also reserve material for this many failed pieces")
    .option("--machine <serial>", "The machine (default: your only one that fits)")
    .option(
      "--lot <lot>",
      "A lot to use, repeatable (default: your only one that fits each material of the design). If the design lists none, all of the lot is reserved",
      collect,
    )
    .option(
      "--settings <file>",
      "The machine settings. Only the digest is recorded (default: those of the order's kit)",
    )
    .option(
      "--licence <id>",
      "For --stock or --test, the licence to use (default: one of yours, or a new one)",
    )
    .option("--due <duration>", "When an unfinished job is aborted (default: when the order fails, or 30d)");
}

async function purposeOf(cli: Invocation, text: string, flags: OpenFlags): Promise<JobPurpose> {
  const { client } = cli;
  if (flags.stock !== true && flags.test !== true) {
    if (flags.licence !== undefined)
      throw usageError("an order's job uses the order's licence", "Leave out --licence.");
    return { kind: "order", order: (await findOrder(cli, text)).id };
  }
  const { id: version } = await resolve(client, designVersions, text);
  const licence =
    flags.licence === undefined ? undefined : (await resolve(client, licences, flags.licence)).id;
  return { kind: flags.stock === true ? "stock" : "test", version, licence };
}

async function openInput(cli: Invocation, purpose: JobPurpose, flags: OpenFlags): Promise<OpenJobInput> {
  const me = await cli.client.me();
  const inStock = {
    where: (it: Lot) => equalBytes(it.owner, me) && it.status === "OPEN",
    that: "in your stock",
  };
  const chosen = await Promise.all((flags.lot ?? []).map((it) => resolve(cli.client, lots, it, inStock)));
  return {
    purpose,
    qty: parseCount("--qty", flags.qty, 1),
    spare: parseCount("--spare", flags.spare, 0),
    machine: flags.machine === undefined ? undefined : (await findMachine(cli, flags.machine)).id,
    lots: chosen.map((it) => it.id),
    settings: await digestOfFile(flags.settings),
    due: optionalPeriod("--due", flags.due),
  };
}

async function printJob(cli: Invocation, id: Id<"job">, past: string, next: string): Promise<void> {
  const { client } = cli;
  const { qty, version, machine, lots: reserved } = await client.require(jobs, id);
  const { serial } = await client.require(machines, machine);
  cli.done({
    message: `${past} a job for ${qty} × ${await versionTitle(client, version)} on ${serial}.`,
    fields: {
      job: idToText("job", id),
      ...(reserved.length > 0 && { lots: reserved.map((it) => idToText("lot", it.lot)) }),
    },
    next: [`job ${next} ${shortId("job", id)}`],
  });
}

/** The job that `production job start` refers to if it is open already, and otherwise the purpose of a new one. */
async function startTarget(cli: Invocation, text: string, flags: OpenFlags): Promise<Id<"job"> | JobPurpose> {
  if (text.startsWith("job1") || (await actingMachine(cli.client)) !== undefined)
    return await findJob(cli, text, "OPEN");
  const purpose = await purposeOf(cli, text, flags);
  if (purpose.kind !== "order") return purpose;
  const order = await cli.client.require(orders, purpose.order);
  const isPlanned = (await unplannedUnits(cli.client, order)) === 0;
  return (isPlanned ? await jobOfOrder(cli, order, ["OPEN"]) : undefined) ?? purpose;
}

function addStartCommands(noun: Command, sessionOf: SessionOf): void {
  const start = defineCommand(noun, "start <order>", {
    summary: "Open a job for an order, for stock or as a test, and start it",
    details:
      "Name the order by its design's title or id. With --stock or --test, name the design. The machine's key must be in your key store. Given a job that is open already, this only starts it.",
    examples: [
      'production job start "Wheel hub" --as mia',
      'production job start "Wheel hub" --stock --qty 10 --as mia',
    ],
  });
  withOpenFlags(start).option(
    "--file <file>",
    "The file that the machine will use, to check that it is the registered one",
  );
  onWrite(start, sessionOf, async (cli, name: string, flags: OpenFlags) => {
    const options = {
      content: await digestOfFile(flags.file),
      machineKeys: (key: Uint8Array) => cli.signerFor(key),
    };
    const target = await startTarget(cli, name, flags);
    if (target instanceof Uint8Array) await startJob(cli.client, { job: target, ...options });
    const { job } =
      target instanceof Uint8Array
        ? { job: target }
        : await openAndStartJob(cli.client, { ...(await openInput(cli, target, flags)), ...options });
    await printJob(cli, job, "Started", "finish");
  });

  const open = defineCommand(noun, "open <order>", {
    summary: "Open a job for a machine that holds its own key",
    details:
      "This takes the same arguments as `production job start`. The machine then runs `production job start` and `production job finish` itself.",
    examples: ['production job create "Wheel hub" --as mia'],
  });
  onWrite(withOpenFlags(open), sessionOf, async (cli, name: string, flags: OpenFlags) => {
    const { job } = await openJob(cli.client, await openInput(cli, await purposeOf(cli, name, flags), flags));
    await printJob(cli, job, "Opened", "start");
  });
}

interface FinishFlags {
  readonly qty?: string;
  readonly serial?: readonly string[];
  readonly prefix?: string;
  readonly scrap?: string;
  readonly used?: readonly string[];
  readonly shelfLife?: string;
}

async function stepsAfter(cli: Invocation, id: Id<"job">, serials: string): Promise<readonly string[]> {
  const { order, made, qty, type, status } = await cli.client.require(jobs, id);
  const job = shortId("job", id);
  if (made < qty) return [`production job finish ${job}`];
  if (type === "test") return [`unit inspect ${serials} --measure NAME=VALUE`, `production job close ${job}`];
  if (status === "RUNNING") return [`production job close ${job} --as MAKER`];
  if (order === undefined) return [`unit seal attach ${serials}`];
  const { terms } = await cli.client.require(orders, order);
  const name = shortId("ordr", order);
  const inspector = terms.inspector === undefined ? "" : " --as INSPECTOR";
  return [
    ...(terms.releaseInspection ? [`unit inspect --order ${name} --measure NAME=VALUE${inspector}`] : []),
    ...(terms.releaseSeal ? [`unit seal attach --order ${name}`] : []),
    `order ship ${name}`,
  ];
}

function addFinishCommands(noun: Command, sessionOf: SessionOf): void {
  const finish = defineCommand(noun, "finish <job>", {
    summary: "Record the units that a job made, and close it",
    details:
      "Name the job by its design's title, its id or its order's id. Required steps that are missing are recorded with the machine's key. A test job stays open until you close it.",
    examples: [
      'production job finish "Wheel hub" --as mia',
      'production job finish "Wheel hub" --qty 1 --serial HUB-0042 --as mia',
    ],
  })
    .option("--qty <count>", "How many good units were made (default: all that are left)")
    .addOption(
      new Option("--serial <serial>", "A unit's serial number, repeatable")
        .argParser(collect)
        .conflicts("prefix"),
    )
    .option(
      "--prefix <text>",
      "Number the units PREFIX-1, PREFIX-2 and so on (default: the design's title in capitals)",
    )
    .option("--scrap <count>", "How many pieces failed")
    .option(
      "--used <material=quantity>",
      "Total used, such as PLA=150g, repeatable (default: the middle of the design's range, if it has one)",
      collect,
    )
    .option("--shelf-life <duration>", "How long the units may be used");
  onWrite(withCsv(finish), sessionOf, async (cli, name: string, flags: FinishFlags) => {
    const job = await orElse(findJob(cli, name, "RUNNING"), () => findJob(cli, name, "OPEN", "RUNNING"));
    const { units, isClosed, consumed } = await finishJob(cli.client, {
      job,
      qty: parseCount("--qty", flags.qty, 0),
      serials: flags.serial,
      prefix: flags.prefix,
      scrap: parseCount("--scrap", flags.scrap, 0),
      used: flags.used?.map(parseNamedMeasurement),
      shelfLife: optionalPeriod("--shelf-life", flags.shelfLife),
      machineKeys: (key) => cli.signerFor(key),
    });
    const rows = units.map(({ unit, serial }) => ({ serial, unit: idToText("unit", unit) }));
    const material = consumed.length === 0 ? "" : ` from ${consumed.join(" and ")}`;
    const made = `Made ${units.length} ${units.length === 1 ? "unit" : "units"}${material}`;
    cli.done({
      message: `${made}. The job is ${isClosed ? "closed" : "still open"}.`,
      fields: { job: idToText("job", job), ...(cli.session.isJson && { units: rows, isClosed }) },
    });
    if (cli.session.isCsv || (!cli.session.isJson && rows.length > 0))
      cli.out.list(["serial", "unit"], rows, "");
    cli.hint(
      ...(await stepsAfter(cli, job, rows.length === 1 ? shellQuote(rows[0]?.serial ?? "") : "SERIAL...")),
    );
  });
}

interface StepFlags {
  readonly took?: string;
  readonly params?: string;
  readonly telemetry?: string;
}

const ENDINGS = [
  ["close", "Close a job that has made at least one unit", "Closed"],
  ["abort", "Abort a job", "Aborted"],
] as const;

export function addJobCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "production job");
  addStartCommands(noun, sessionOf);
  const step = defineCommand(noun, "step <job> <step>", {
    summary: "Record a process step of a running job, with the machine's key",
    examples: ['production job step "Wheel hub" print --took 2h --as mia'],
  })
    .option("--took <duration>", "How long the step took, until now")
    .option("--params <file>", "The process parameters. Only the digest is recorded")
    .option("--telemetry <file>", "The sensor log. Only the digest is recorded");
  onWrite(step, sessionOf, async (cli, name: string, stepName: string, flags: StepFlags) => {
    const job = await findJob(cli, name, "RUNNING");
    await recordStep(cli.client, {
      job,
      step: stepName,
      took: optionalPeriod("--took", flags.took),
      params: await digestOfFile(flags.params),
      telemetry: await digestOfFile(flags.telemetry),
      machineKeys: (key) => cli.signerFor(key),
    });
    const next = [`production job finish ${shortId("job", job)}`];
    cli.done({ message: `Recorded the step ${stepName}.`, fields: { job: idToText("job", job) }, next });
  });
  addFinishCommands(noun, sessionOf);
  addQifInspectCommands(noun, sessionOf);
  for (const [action, summary, past] of ENDINGS) {
    const details = "Unused material and money are released. Units that were made remain, except test units.";
    const command = defineCommand(noun, `${action} <job>`, {
      summary,
      details,
      examples: [`job ${action} "Wheel hub" --as mia`],
    });
    onWrite(command, sessionOf, async (cli, name: string) => {
      const job = await findJob(cli, name, "OPEN", "RUNNING");
      await endJob(cli.client, { job, action });
      cli.done({ message: `${past} the job.`, fields: { job: idToText("job", job) } });
    });
  }
}
