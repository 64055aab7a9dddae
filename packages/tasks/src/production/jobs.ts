/** Production jobs, from opening one to recording its units. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import { formatMeasurement, type NamedMeasurement, shortId } from "@touchmark/client/text";
import { type Digest, type Duration, equalBytes, type Id, Nanos } from "@touchmark/core";
import { designVersions, type Job, jobs, lots, type Op, orders, unitSerials } from "@touchmark/state";
import { documentDigest } from "../files/documents.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { versionTitle } from "../records/design-metadata.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { licenseOrder } from "../trade/orders.ts";
import { planConsumption, type Stock } from "./job-materials.ts";
import { type OpenJobInput, planJob } from "./job-plans.ts";
import { actingMachine, type MachineKeys, machineSigner } from "./machines.ts";

interface JobInput {
  readonly job: Id<"job">;
}

interface MachineAccess {
  /** Not needed if the client's own key is the machine's. */
  readonly machineKeys?: MachineKeys | undefined;
}

interface StartOptions extends MachineAccess {
  /** The digest of the machine's input file. The default is the version's content. */
  readonly content?: Digest | undefined;
}

/** Leaves room for a hyphen and a number in a serial number of 64 bytes. */
const PREFIX_CHARACTERS_MAX = 40;
/** Bounds the search for a free serial number. */
const SERIAL_NUMBER_MAX = 2 ** 40;

async function requireJob(client: WorkflowClient, id: Id<"job">, ...statuses: readonly Job["status"][]) {
  const job = await client.require(jobs, id);
  const name = shortId("job", id);
  await requireActingAs(client, [job.maker], `run job ${name}`);
  const verb = job.status === "OPEN" ? "start" : job.status === "RUNNING" ? "finish" : "show";
  requireStatus(`job ${name}`, job.status, statuses, `Run \`touchmark job ${verb} ${name}\`.`);
  return job;
}

async function contentOf(client: WorkflowClient, version: Id<"vers">, content: Digest | undefined) {
  const { contentDigest, representations } = await client.require(designVersions, version);
  if (content === undefined) return contentDigest;
  if ([contentDigest, ...representations].some((it) => equalBytes(it, content))) return content;
  throw new InputError(
    "the file is not the design's registered file",
    `Download that with \`touchmark file get ${shortId("vers", version)}\`.`,
    "CONTENT_MISMATCH",
  );
}

async function open(
  client: WorkflowClient,
  run: Run,
  input: OpenJobInput,
  check: (fields: FieldsOf<"job.open">) => Promise<unknown>,
): Promise<Id<"job">> {
  if ((await actingMachine(client)) !== undefined)
    throw new InputError(
      "a machine cannot open a job",
      "Its owner must run `touchmark job open` first.",
      "NOT_YOURS",
    );
  const prepare = async () => {
    const { takesLicence, ...fields } = await planJob(client, input);
    await check(fields);
    const { purpose, qty: quota, dueBy: until } = fields;
    // An order from an RFQ or a firm offer can be accepted without a licence.
    if (purpose.kind === "order") await licenseOrder(client, run, purpose.order);
    if (purpose.kind === "order" || !takesLicence) return op("job.open", fields);
    // The step is new in each attempt. A later attempt finds this licence, unless it has been used up.
    const taken = await run.submit(`licence ${until}`, () =>
      op("licence.take", { version: purpose.version, order: undefined, quota, until }),
    );
    return op("job.open", {
      ...fields,
      purpose: { ...purpose, licence: taken.id("licn", "licence.granted", "licence") },
    });
  };
  return (await run.submit("open", prepare)).id("job", "job.opened", "job");
}

/** Opens a job, which reserves its material. The machine starts it. */
export function openJob(client: WorkflowClient, input: OpenJobInput): Promise<JobInput> {
  return client.run("job.open", input, async (run) => ({
    job: await open(client, run, input, () => Promise.resolve()),
  }));
}

async function start(
  client: WorkflowClient,
  run: Run,
  job: Id<"job">,
  { content, machineKeys }: StartOptions,
) {
  const { machine } = await client.require(jobs, job);
  const signer = await machineSigner(
    client,
    machine,
    machineKeys,
    `production job start ${shortId("job", job)}`,
  );
  const build = async () => {
    const { version } = await requireJob(client, job, "OPEN");
    return op("job.start", { job, content: await contentOf(client, version, content) });
  };
  await run.submit("start", build, { signer });
}

/** Starts an open job with its machine's key. */
export function startJob(client: WorkflowClient, input: JobInput & StartOptions): Promise<void> {
  return client.run("job.start", input, (run) => start(client, run, input.job, input));
}

/** Opens a job and starts it with its machine's key. */
export async function openAndStartJob(
  client: WorkflowClient,
  input: OpenJobInput & StartOptions,
): Promise<JobInput> {
  const check = async ({ machine, purpose }: FieldsOf<"job.open">) => {
    await machineSigner(client, machine, input.machineKeys, "production job start JOB");
    const version =
      purpose.kind === "order"
        ? (await client.require(orders, purpose.order)).terms.version
        : purpose.version;
    await contentOf(client, version, input.content);
  };
  const { job, isStarted } = await client.run("job.openAndStart", input, async (run) => {
    const id = await open(client, run, input, check);
    // An interrupted attempt may have opened a job that has moved on. Its run must end, or it would block this request.
    const canStart = (await run.isSigned("start")) || (await client.require(jobs, id)).status === "OPEN";
    if (canStart) await start(client, run, id, input);
    return { job: id, isStarted: canStart };
  });
  if (isStarted) return { job };
  throw new InputError(
    `an earlier attempt opened job ${shortId("job", job)}, which has since been started or ended`,
    "Repeat the command to open another job.",
    "WRONG_STATUS",
  );
}

export interface StepInput extends JobInput, MachineAccess {
  readonly step: string;
  /** How long the step took. It ends now. */
  readonly took?: Duration | undefined;
  /** Digests of the process parameters and of the telemetry, which stay with the maker. */
  readonly params?: Digest | undefined;
  readonly telemetry?: Digest | undefined;
}

async function stepOp(
  client: WorkflowClient,
  { job, step, took, params, telemetry }: StepInput,
): Promise<Op> {
  const [none, to] = [await documentDigest(undefined), client.now()];
  const digests = { paramsDigest: params ?? none, telemetryRoot: telemetry ?? none };
  return op("job.step", { job, step, ...digests, from: Nanos.of(to - (took ?? 0n)), to });
}

/** Records a process step with the machine's key. */
export async function recordStep(client: WorkflowClient, input: StepInput): Promise<void> {
  const { machine } = await client.require(jobs, input.job);
  const signer = await machineSigner(
    client,
    machine,
    input.machineKeys,
    `production job step ${shortId("job", input.job)} STEP`,
  );
  const build = async () => {
    await requireJob(client, input.job, "RUNNING");
    return await stepOp(client, input);
  };
  await client.submit("job.step", input, build, { signer });
}

/** For example `WHEEL-HUB` for the title "Wheel hub". */
export function serialPrefixOf(title: string): string {
  const words = title
    .normalize("NFKD")
    .replaceAll(/\p{M}/gu, "")
    .toUpperCase()
    .match(/[A-Z0-9]+/g) ?? ["UNIT"];
  return words.join("-").slice(0, PREFIX_CHARACTERS_MAX).replace(/-$/, "");
}

/** Unused serial numbers that continue the sequence `PREFIX-1`, `PREFIX-2` and so on. */
export async function nextSerials(
  prefix: string,
  count: number,
  isUsed: (serial: string) => Promise<boolean>,
): Promise<readonly string[]> {
  // Every lookup is a proof, so the end of a long sequence is found by binary search.
  let [used, free] = [0, 1];
  while (free < SERIAL_NUMBER_MAX && (await isUsed(`${prefix}-${free}`))) [used, free] = [free, free * 2];
  while (free - used > 1) {
    const middle = Math.floor((used + free) / 2);
    if (await isUsed(`${prefix}-${middle}`)) used = middle;
    else free = middle;
  }
  const serials: string[] = [];
  for (let number = free; serials.length < count; number++)
    if (!(await isUsed(`${prefix}-${number}`))) serials.push(`${prefix}-${number}`);
  return serials;
}

export interface FinishJobInput extends JobInput, MachineAccess {
  /** The number of good units. The default is the number of `serials`, or all that the job still has to make. */
  readonly qty?: number | undefined;
  /** The default continues the sequence for `prefix`, which defaults to the design's title. */
  readonly serials?: readonly string[] | undefined;
  readonly prefix?: string | undefined;
  /** The number of failed pieces. */
  readonly scrap?: number | undefined;
  /** The total consumption by material. The default is the middle of the design's range. */
  readonly used?: readonly NamedMeasurement[] | undefined;
  readonly shelfLife?: Duration | undefined;
}

export interface FinishedJob {
  readonly units: readonly { readonly unit: Id<"unit">; readonly serial: string }[];
  /** A job stays open if units are missing, if it is a test, or if its machine finished it. */
  readonly isClosed: boolean;
  /** For example "150g of PLA", for each lot. */
  readonly consumed: readonly string[];
}

async function serialsFor(client: WorkflowClient, input: FinishJobInput, { maker, version, qty, made }: Job) {
  const count = input.qty ?? input.serials?.length ?? qty - made;
  if (count > qty - made)
    throw new InputError(
      `the job has ${qty - made} left to make, not ${count}`,
      "Record fewer units.",
      "QUANTITY_EXCEEDED",
    );
  const isUsed = async (serial: string) => (await client.get(unitSerials, { maker, serial })) !== undefined;
  if (input.serials === undefined)
    return await nextSerials(
      input.prefix ?? serialPrefixOf(await versionTitle(client, version)),
      count,
      isUsed,
    );
  if (new Set(input.serials).size !== count)
    throw new InputError(`expected ${count} different serial numbers`, "Give one for each unit.");
  for (const serial of input.serials)
    if (await isUsed(serial))
      throw new InputError(
        `you have already used the serial number ${serial}`,
        "Choose another.",
        "DUPLICATE",
      );
  return input.serials;
}

async function planProduction(client: WorkflowClient, input: FinishJobInput): Promise<readonly Op[]> {
  const { job: id, scrap = 0, used = [], shelfLife } = input;
  const job = await requireJob(client, id, "RUNNING");
  const serials = await serialsFor(client, input, job);
  const { materials } = await client.require(designVersions, job.version);
  const reserved: Stock[] = [];
  for (const { lot, reserved: available } of job.lots)
    if (available > 0) reserved.push({ ...(await client.require(lots, lot)), lot, available });
  const pieces = serials.length + scrap;
  const consumed = planConsumption(materials, pieces, { reserved, used });
  const bestBefore = shelfLife === undefined ? undefined : client.after(shelfLife);
  const units = serials.map((serial) => ({ serial, fingerprints: [], bestBefore }));
  // Closing a test job scraps its units, which must be inspected first.
  const closes = job.made + units.length === job.qty && job.type !== "test" && !(await actingMachine(client));
  if (pieces === 0 && !closes)
    throw new InputError(
      "there is nothing to record",
      `The maker can run \`touchmark job close ${shortId("job", id)}\`.`,
    );
  return [
    ...(pieces === 0 ? [] : [op("job.produce", { job: id, units, scrap, consumed })]),
    ...(closes ? [op("job.close", { job: id })] : []),
  ];
}

/** Records the design's remaining required steps and the units, and closes the job if it is complete. */
export function finishJob(client: WorkflowClient, input: FinishJobInput): Promise<FinishedJob> {
  const { job, machineKeys } = input;
  return client.run("job.finish", input, async (run) => {
    const receipt = await run.submit("produce", async () => {
      const ops = await planProduction(client, input);
      const { version, stepsDone, machine } = await client.require(jobs, job);
      const missing = (await client.require(designVersions, version)).requiredSteps.filter(
        (it) => !stepsDone.includes(it),
      );
      if (missing.length === 0) return ops;
      const signer = await machineSigner(
        client,
        machine,
        machineKeys,
        `production job finish ${shortId("job", job)}`,
      );
      await run.submit("steps", () => Promise.all(missing.map((step) => stepOp(client, { job, step }))), {
        signer,
      });
      return ops;
    });
    const made = receipt.events.filter((it) => it.kind === "unit.made");
    const units = receipt
      .ids("unit", "unit.made", "unit")
      .map((unit, at) => ({ unit, serial: `${made[at]?.["serial"]}` }));
    const quantities = receipt.events
      .filter((it) => it.kind === "lot.consumed")
      .map((it) => Number(it["quantity"]));
    const consumed: string[] = [];
    for (const [at, lot] of receipt.ids("lot", "lot.consumed", "lot").entries()) {
      const { class: material, unit } = await client.require(lots, lot);
      consumed.push(`${formatMeasurement(quantities[at] ?? 0, unit)} of ${material}`);
    }
    return { units, consumed, isClosed: (await client.require(jobs, job)).status !== "RUNNING" };
  });
}

/** Ends a job early or after a test. Unused material is released, and test units are scrapped. */
export async function endJob(
  client: WorkflowClient,
  input: JobInput & { readonly action: "close" | "abort" },
): Promise<void> {
  const { job, action } = input;
  await client.submit("job.end", input, async () => {
    const { made } = await requireJob(client, job, "OPEN", "RUNNING");
    const name = shortId("job", job);
    if (action === "close" && made === 0)
      throw new InputError(
        `job ${name} has made no units`,
        `Record them with \`touchmark job finish ${name}\`, or run \`touchmark job abort ${name}\`.`,
        "WRONG_STATUS",
      );
    return op(`job.${action}`, { job });
  });
}
