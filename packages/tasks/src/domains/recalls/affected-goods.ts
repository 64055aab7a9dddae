/**
 * Quarantines or recalls everything of the caller's that contains defective goods. Both tasks trace the goods forwards,
 * derive a plan from the trace, and then carry it out in steps. A quarantine can instead start from an open recall.
 *
 * The roots are the defective goods, and the affected records are the roots and all that was made from them. Without a
 * certificate, a company can recall only what it has produced. A source is the first such record on each path from a
 * root. The ledger spreads a recall downstream, so only the sources are recalled. For a whole batch that is itself a
 * source, its `origins` are recalled instead. For example:
 *
 *   bought steel (root) -> job (source) -> batch of hubs -> customer     The recall reaches these goods.
 *   bought steel (root) -> customer                                      Resold: the supplier must recall them.
 *
 * The trace comes from a node, without proof. A quarantine affects only the caller's stock and can be released, so a
 * note to the user is enough. A recall is public and reaches customers. Proven records must therefore link each source
 * to a root, unless the user sets `unproven`. Nothing proves that the list is complete. Known gaps in the trace become
 * notes in the confirmation, and prevent any statement that no customer has the goods.
 *
 * The plan is stored in the run (`runtime/run.ts`), because the first steps change the trace. The steps that open
 * recalls are named by their index in it, so a resumed run with a new plan would skip or repeat recalls. If no step may
 * have executed, a stored plan is discarded, because goods may have been made since. An idempotency key keeps it.
 */

import { InputError, op } from "@touchmark/client";
import {
  assert,
  type Id,
  type IdKind,
  idFromText,
  idToText,
  isRejection,
  must,
  utf8ToBytes,
} from "@touchmark/core";
import {
  batches,
  isImplicitJob,
  jobs,
  lots,
  RECALL_JOBS_MAX,
  RECALL_UNITS_MAX,
  type RecallSource,
  recallCounts,
  recalls,
  subjectsOfSource,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { waitForSpread } from "../../records/recall-spread.ts";
import { batchesOf, rememberIds } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { counted } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { describeLot } from "../production/lots.ts";
import {
  CHAIN_GAPS,
  CHAIN_MOVEMENTS,
  type ChainNode,
  customersOf,
  type Delivery,
  describeCustomerGoods,
  downstreamOf,
  findNamesakes,
  readSupplyChain,
  type SupplyChain,
} from "../production/tracing/supply-chain.ts";
import { singleLotField } from "../production/whole-batch.ts";
import { withoutProof } from "./proven-contents.ts";
import {
  findRecalledStock,
  OWN_STOCK_NOTE,
  quarantineLots,
  quarantineOwnStock,
  quarantineReport,
} from "./quarantine.ts";
import { describeRecallSource, recallReasonField, requireRecallReason } from "./recalls.ts";

/** Well below the number of recalls that one issuer can have spreading (RC-12). */
const STEP_RECALLS_MAX = 16;
const NAMED_MAX = 8;
const UNPROVEN = "This list comes from the node without proof. Check it against your own records.";
const ONLY_SHIPMENT = "This covers the shipped goods, and not the rest of their batches.";
const NOT_LOTS = "Units, and lots that are in transit, cannot be put in quarantine.";
const NAMESAKE =
  "Another batch has the same part and number, and was not traced. If you imported it later, the recall marks it too.";
const MAY_BE_INCOMPLETE =
  "The node cannot prove that this list is complete. Check it against your own records.";

export interface Impact {
  readonly affected: readonly ChainNode[];
  readonly deliveries: readonly Delivery[];
  /** The affected lots and units that the company still has. */
  readonly stock: readonly ChainNode[];
  /** The affected lots with goods that a receipt reported missing. */
  readonly unaccounted: readonly ChainNode[];
  /** The first record on each path that the company may recall. The ledger spreads a recall from there. */
  readonly sources: readonly ChainNode[];
  /** The sources, with each job replaced by its output, because a job has no warnings of its own. */
  readonly products: readonly ChainNode[];
  /** Goods that the company only passed on, which its recalls cannot reach. */
  readonly resold: readonly Delivery[];
}

function isInStock({ kind, record }: ChainNode): boolean {
  const statuses = kind === "unit" ? ["MADE", "LIVE"] : ["OPEN", "OFFERED", "QUARANTINED", "BLOCKED"];
  return statuses.includes(record?.status ?? "");
}

/** What a defect in the chain's roots means for a company. */
export function impactOf(chain: SupplyChain, company: Id<"acct">): Impact {
  const me = idToText("acct", company);
  const canRecall = (it: ChainNode) => it.record?.producers.includes(me) ?? false;
  const affected = downstreamOf(chain, chain.roots);
  const sources = downstreamOf(chain, chain.roots, canRecall).filter(canRecall);
  const all = new Set(affected);
  const covered = new Set(downstreamOf(chain, sources));
  const deliveries = chain.deliveries.filter((it) => all.has(it.goods));
  const stock = affected.filter((it) => it.record?.owner === me && isInStock(it));
  const unaccounted = affected.filter((it) => it.record?.owner === me && it.record.balance?.unaccounted);
  const isGoods = (it: ChainNode) => it.kind !== "job";
  const products = downstreamOf(chain, sources, isGoods).filter(isGoods);
  const resold = deliveries.filter((it) => !covered.has(it.goods));
  return { affected, deliveries, stock, unaccounted, sources, products, resold };
}

const TRACE_FIELDS = {
  goods: field
    .text("Defective goods", "A batch, unit or shipment, by its name or id. A lot stands for its whole batch")
    .inForm(field.record(lots, { isWholeBatch: true }).kind.control)
    .positional(),
  isSingleLot: singleLotField,
  limit: field
    .integer("Limit", "The most movements to follow", 1, CHAIN_MOVEMENTS.max)
    .default(`${CHAIN_MOVEMENTS.default}`)
    .under("Details"),
};

interface Plan {
  /** The records to recall. */
  readonly ids: readonly string[];
  /** The lots to put in quarantine. */
  readonly stock: readonly string[];
  readonly notes: readonly string[];
}

/** A resumed run gets the same records, although its first steps have changed the trace. */
async function rememberPlan(
  client: TaskClient,
  { goods, limit, isSingleLot }: Values<typeof TRACE_FIELDS>,
  run: Run,
  choose: (impact: Impact, chain: SupplyChain) => Plan | InputError | Promise<Plan | InputError>,
  check?: (client: TaskClient, chain: SupplyChain, plan: Plan) => Promise<void>,
): Promise<Plan> {
  // A tab that was closed at the confirmation leaves a plan, which lacks the goods made since.
  if (client.options.idempotencyKey === undefined) await run.removeIfWithoutEffects();
  const saved = await run.remember("plan", async () => {
    client.progress({ message: "Tracing the goods" });
    const chain = await readSupplyChain(client, goods, { limit, isSingleLot });
    const plan = await choose(impactOf(chain, await client.me()), chain);
    const gaps = chain.gaps.map((it) => `The trace is incomplete. ${CHAIN_GAPS[it]}`);
    if (chain.root.kind === "shipment") gaps.push(ONLY_SHIPMENT);
    if (plan instanceof InputError) {
      throw chain.gaps.every((it) => it === "hidden" || it === "lot")
        ? plan
        : new InputError("nothing was found, but goods may be missing", gaps.join(" "));
    }
    await check?.(client, chain, plan);
    return utf8ToBytes([plan.ids.join(), plan.stock.join(), ...plan.notes, ...gaps].join("\n"));
  });
  const [ids = "", stock = "", ...notes] = new TextDecoder().decode(saved).split("\n");
  return { ids: ids.split(","), stock: stock.split(","), notes };
}

function idsOf<Kind extends IdKind>(kind: Kind, ids: readonly string[]): readonly Id<Kind>[] {
  return ids
    .filter((it) => it.startsWith(`${kind}1`))
    .map((text) => {
      const id = idFromText(kind, text);
      assert(!isRejection(id), "a traced record has a valid id");
      return id;
    });
}

async function listOf<T>(items: readonly T[], describe: (item: T) => string | Promise<string>) {
  const named = await Promise.all(items.slice(0, NAMED_MAX).map(describe));
  return named.join(", ") + (items.length > NAMED_MAX ? ` and ${items.length - NAMED_MAX} more` : "");
}

export async function describeStock(client: TaskClient, id: Id<"lot">): Promise<string> {
  const { batch } = await client.require(lots, id);
  const number = batch && (await client.get(batches, batch))?.number;
  return `${await describeLot(client, id)}${number ? ` (batch ${number})` : ""}`;
}

function usableLots({ stock }: Impact): readonly string[] {
  return stock.filter((it) => it.record?.status === "OPEN").map((it) => it.key);
}

function nothingToQuarantine(): InputError {
  return new InputError("none of your usable lots contains these goods", NOT_LOTS, "NOT_FOUND");
}

function planQuarantine(impact: Impact): Plan | InputError {
  const stock = usableLots(impact);
  if (stock.length === 0) return nothingToQuarantine();
  const others = impact.stock.filter((it) => it.kind === "unit").length;
  const notes = others > 0 ? [`Set aside ${counted(others, "more item")} yourself. ${NOT_LOTS}`] : [];
  return { ids: [], stock, notes };
}

const QUARANTINE_FIELDS = {
  goods: TRACE_FIELDS.goods.optional().hiddenBy("recall"),
  recall: field
    .record(recalls, {
      hint: "Instead of goods, an open recall that has reached your lots",
      where: (it) => it.status === "OPEN",
    })
    .optional()
    .hiddenBy("goods"),
  isSingleLot: TRACE_FIELDS.isSingleLot.hiddenBy("recall"),
  limit: TRACE_FIELDS.limit.hiddenBy("recall"),
};

async function stockToQuarantine(client: TaskClient, input: Values<typeof QUARANTINE_FIELDS>, run: Run) {
  const { goods, recall } = input;
  if (goods !== undefined && recall === undefined) {
    const { stock, notes } = await rememberPlan(client, { ...input, goods }, run, planQuarantine);
    return { all: idsOf("lot", stock), notes };
  }
  if (goods !== undefined || recall === undefined) {
    throw new InputError("name either goods or a recall", "Give exactly one of them.");
  }
  // A tab that was closed at the confirmation leaves an outdated list.
  if (client.options.idempotencyKey === undefined) await run.removeIfWithoutEffects();
  const all = await rememberIds(run, "lot", async () => {
    await waitForSpread(client, recall);
    const found = await findRecalledStock(client, recall);
    if (found.length === 0) throw nothingToQuarantine();
    return found;
  });
  return { all, notes: [] };
}

export const quarantineAffected = task({
  name: "service.recall.quarantine",
  operations: ["lot.quarantine"],
  title: "Quarantine affected stock",
  summary: "Put all your lots that contain defective or recalled goods in quarantine",
  examples: ["HEAT-88 --as mia", '--recall "May crack in frost" --as mia'],
  input: QUARANTINE_FIELDS,
  inbox: ["recall.quarantine"],
  async execute(client, input, run) {
    const { all, notes } = await stockToQuarantine(client, input, run);
    const count = await quarantineLots(client, run, all, async () => ({
      title: `Put ${counted(all.length, "lot")} in quarantine`,
      lines: [{ label: "Stock", value: await listOf(all, (it) => describeStock(client, it)) }],
      notes: [
        "Nobody can use or ship a lot until you release it. You can still return or scrap it.",
        ...notes,
        UNPROVEN,
      ],
    }));
    return { count, notes };
  },
  report: ({ result }) => [`Put ${counted(result.count, "lot")} in quarantine.`, ...result.notes].join(" "),
});

/** An incomplete trace gives no number of customers, because "0 customers" would be a false assurance. */
async function describeCustomers(chain: SupplyChain): Promise<string> {
  const all = customersOf(chain);
  const named = await listOf(all, (it) => `${it.customer.name} (${describeCustomerGoods(it)})`);
  if (chain.gaps.length > 0) {
    return `${named && `Customers include ${named}. `}Some customers may be missing.`;
  }
  const count = new Set(all.map((it) => it.customer)).size;
  return count === 0
    ? "No customer has these goods."
    : `The goods went to ${counted(count, "direct customer")}: ${named}.`;
}

async function planRecalls(
  client: TaskClient,
  impact: Impact,
  chain: SupplyChain,
): Promise<Plan | InputError> {
  const { sources, resold } = impact;
  if (sources.length === 0) {
    return new InputError(
      "you did not make these goods, or anything from them",
      "Ask their supplier or certifier to recall them.",
      "NOT_YOURS",
    );
  }

  const notes = [await describeCustomers(chain)];
  if (resold.length > 0) {
    const customers = [...new Set(resold.map((it) => it.customer))];
    notes.push(
      `Your recall does not reach the goods that you resold to ${await listOf(customers, (it) => it.name)}. Ask your supplier to recall them.`,
    );
  }
  if ((await findNamesakes(client, chain)).length > 0) notes.push(NAMESAKE);

  const others = sources.filter((it) => !chain.roots.includes(it));
  // One recall of a batch's origin reaches all its deliveries. One for each would mark the goods several times.
  const origins = others.length < sources.length ? chain.origins : undefined;
  const recalledSingly = origins ? others : sources;
  const ids = [...(origins ?? []), ...recalledSingly.map((it) => it.key)];
  return { ids, stock: usableLots(impact), notes };
}

/** The sources to recall, grouped by the step that opens their recalls. */
function recallSteps(plan: Plan): readonly (readonly RecallSource[])[] {
  const single = idsOf("lot", plan.ids).map((id) => ({ kind: "lot", id }) as const);
  return [
    ...batchesOf(single, STEP_RECALLS_MAX),
    ...batchesOf(idsOf("job", plan.ids), RECALL_JOBS_MAX).map((ids) => [{ kind: "jobs", ids } as const]),
    ...batchesOf(idsOf("unit", plan.ids), RECALL_UNITS_MAX).map((ids) => [{ kind: "units", ids } as const]),
  ];
}

async function confirmRecalls(
  client: TaskClient,
  plan: Plan,
  sources: readonly RecallSource[],
  { reason, unproven }: { readonly reason: string; readonly unproven?: boolean | undefined },
): Promise<void> {
  await client.confirm({
    title: `Open ${counted(sources.length, "recall")}`,
    lines: [{ label: "Recalls", value: await describeSources(client, sources) }],
    notes: [
      ...(await duplicateNotes(client, sources)),
      ...plan.notes,
      OWN_STOCK_NOTE,
      unproven ? UNPROVEN : MAY_BE_INCOMPLETE,
      `Your name and the reason are public. Every affected passport will say: ${reason}`,
    ],
  });
}

/** Unlike a quarantine, a wrong recall is public and reaches customers. */
async function requireProof(client: TaskClient, chain: SupplyChain, { ids }: Plan): Promise<void> {
  const unproven = await withoutProof(client, chain, ids);
  if (unproven.length > 0) {
    throw new InputError(
      `no proof shows that these records contain the goods: ${await listOf(unproven, (it) => it)}`,
      'A link may be private to another company, or the node may be wrong. Check your own records. To recall them anyway, use the option "unproven". In the web app, it is under Details.',
    );
  }
}

/** Jobs have no names, so they are counted by their proven product. */
async function describeSources(client: TaskClient, sources: readonly RecallSource[]): Promise<string> {
  const ids = sources.flatMap((it) => (it.kind === "jobs" ? it.ids : []));
  const records = (await client.getMany(jobs, ids)).map((it) => must(it, "a traced job"));
  const groups = Map.groupBy(records, (it) => `${idToText("vers", it.version)} ${isImplicitJob(it)}`);
  return await listOf([...groups.values(), ...sources.filter((it) => it.kind !== "jobs")], async (it) => {
    if (!Array.isArray(it)) return await describeRecallSource(client, it);
    const first = must(it[0], "a job");
    const title = await versionTitle(client, first.version);
    if (!isImplicitJob(first)) return `${counted(it.length, "job")} for ${title}`;
    return `${counted(it.length, "batch", "batches")} of ${title}`;
  });
}

async function duplicateNotes(
  client: TaskClient,
  sources: readonly RecallSource[],
): Promise<readonly string[]> {
  const counts = await client.getMany(recallCounts, sources.flatMap(subjectsOfSource));
  const recalled = counts.filter((it) => it !== undefined && it.open > it.blocks).length;
  if (recalled === 0) return [];
  const share = recalled === counts.length ? "All" : "Some";
  return [
    `${share} of these goods are already recalled, or have a quality warning. Their holders will get another recall.`,
  ];
}

export const recallAffected = task({
  name: "service.recall.affected",
  operations: ["recall.open", "lot.quarantine"],
  audience: ["certifier", "designer", "maker", "supplier"],
  title: "Recall affected goods",
  summary: "Recall all your products that are defective or contain defective goods",
  details:
    "Name the batch that has the defect, whether you made or bought it. You see the customers before you sign. A batch from a member is not recalled itself, because only its producer can do that.",
  examples: ['HEAT-88 --reason "The steel is too soft" --as mia'],
  input: {
    ...TRACE_FIELDS,
    reason: recallReasonField,
    unproven: field
      .flag("Include unproven goods", "Also recall goods that only the node reports as affected")
      .under("Details"),
  },
  async execute(client, input, run) {
    const { reason } = input;
    requireRecallReason(reason);
    const plan = await rememberPlan(
      client,
      input,
      run,
      (impact, chain) => planRecalls(client, impact, chain),
      input.unproven ? undefined : requireProof,
    );

    const steps = recallSteps(plan);
    const all = steps.flat();

    const opened: Id<"rcll">[] = [];
    const openStep = async (at: number, sources: readonly RecallSource[]) => {
      const receipt = await run.submit(`recalls ${at}`, async () => {
        if (at === 0) await confirmRecalls(client, plan, all, input);
        return sources.map((source) =>
          op("recall.open", { source, reason, notice: undefined, certificates: [] }),
        );
      });

      const added = receipt.eventsOf("recall.opened").map((it) => it.recall);
      opened.push(...added);
      for (const recall of added) {
        const isSpreading = await waitForSpread(client, recall);
        if (isSpreading) break;
      }
    };

    try {
      for (const [at, sources] of steps.entries()) await openStep(at, sources);
    } finally {
      // The error of one step, such as a used-up storage budget, does not mention the earlier steps.
      if (opened.length > 0 && opened.length < all.length) {
        client.warn(
          `Only ${opened.length} of ${all.length} recalls are confirmed. To open the rest, repeat the same request on this device.`,
        );
      }
    }

    const quarantined = await quarantineOwnStock(client, run, opened, idsOf("lot", plan.stock));
    return { recalls: opened, notes: [...quarantineReport(quarantined), ...plan.notes] };
  },
  report({ result }) {
    const ids = result.recalls.map((it) => idToText("rcll", it));
    return {
      message: [`Opened ${counted(ids.length, "recall")}.`, ...result.notes].join(" "),
      next: ids.slice(0, 1).map((it) => suggest("service.recall.show", it)),
    };
  },
  output: (out) => ({ recalls: out.ids("Recalls", "rcll", (it) => it.result.recalls) }),
});
