/** Opening, extending, funding and withdrawing recalls. */

import type { RecallSteps } from "@touchmark/api";
import { getRecallSteps } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { shortId, timeToText } from "@touchmark/client/text";
import {
  type Amount,
  type Digest,
  type Duration,
  equalBytes,
  type Id,
  idToText,
  utf8Length,
} from "@touchmark/core";
import {
  designs,
  designVersions,
  type Op,
  publicLots,
  publicMachines,
  publicUnits,
  RECALL_REASON_BYTES_MAX,
  type Recall,
  type RecallSource,
  recallFunds,
  recalls,
} from "@touchmark/state";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName, resolve } from "../records/names.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { type Run, storageName } from "../runtime/run.ts";

export async function resolveRecall(client: WorkflowClient, text: string): Promise<Id<"rcll">> {
  return (await resolve(client, recalls, text)).id;
}

/** For example "lot lot1k3v9x2mq (PLA)". */
export async function describeRecallSource(client: WorkflowClient, source: RecallSource): Promise<string> {
  switch (source.kind) {
    case "version":
      return `every unit of ${await versionTitle(client, source.id)}`;
    case "job":
      return `job ${shortId("job", source.id)}`;
    case "lot":
      return `lot ${shortId("lot", source.id)} (${(await client.get(publicLots, source.id))?.class})`;
    case "machine": {
      const serial = (await client.get(publicMachines, source.id))?.serial;
      return `the output of ${serial} from ${timeToText(source.from)} to ${timeToText(source.to)}`;
    }
    case "units": {
      const [only, second] = source.ids;
      const unit = only && second === undefined ? await client.get(publicUnits, only) : undefined;
      return unit?.serial ?? `${source.ids.length} listed units`;
    }
  }
}

export interface RecallInput {
  readonly source: RecallSource;
  readonly reason: string;
  /** The digest of the full notice. */
  readonly notice?: Digest | undefined;
  /** A certifier's own certificates of the source. */
  readonly certificates?: readonly Id<"cert">[] | undefined;
}

export interface Extension {
  /** The lots and jobs that this call submitted links to. */
  readonly links: number;
  /** The installed parts whose assemblies it updated. */
  readonly parts: number;
}

/** RC-1: without a certificate, only the design's owner can recall a version. */
async function requireDesignOwner(client: WorkflowClient, version: Id<"vers">): Promise<void> {
  const { owner } = await client.require(designs, (await client.require(designVersions, version)).design);
  if (equalBytes(owner, await client.me())) return;
  throw new InputError(
    `only the design's owner ${await participantName(client, owner)} or its certifier can recall every unit of ${await versionTitle(client, version)}`,
    "As a maker, recall your own work with --job or --unit. As a certifier, name your certificate with --certificate.",
    "NOT_YOURS",
  );
}

/** Opens a recall and extends it to everything that was made from its source. Repeat the call to resume it. */
export function openRecall(
  client: WorkflowClient,
  input: RecallInput,
): Promise<Extension & { readonly recall: Id<"rcll"> }> {
  const { source, reason, notice, certificates = [] } = input;
  if (reason === "" || utf8Length(reason) > RECALL_REASON_BYTES_MAX)
    throw new InputError(
      `the reason has ${utf8Length(reason)} bytes, expected 1 to ${RECALL_REASON_BYTES_MAX}`,
      "State the defect and what holders should do in one or two sentences.",
    );
  return client.run("recall.open", input, async (run) => {
    const receipt = await run.submit("recall.open", async () => {
      if (source.kind === "version" && certificates.length === 0) await requireDesignOwner(client, source.id);
      const notes = [`The passport of every affected unit will say: ${reason}`];
      await client.confirm({
        title: `Recall ${await describeRecallSource(client, source)}`,
        lines: [],
        notes,
      });
      return op("recall.open", { source, reason, notice, certificates });
    });
    const recall = receipt.id("rcll", "recall.opened", "recall");
    return { recall, ...(await extendInRun(client, run, recall)) };
  });
}

/** Submits the links that the index finds, and updates the assemblies. Anyone can do this, any number of times. */
export function extendRecall(client: WorkflowClient, recall: Id<"rcll">): Promise<Extension> {
  return client.run("recall.extend", { recall }, (run) => extendInRun(client, run, recall));
}

async function extendInRun(client: WorkflowClient, run: Run, recall: Id<"rcll">): Promise<Extension> {
  await client.require(recalls, recall);
  // The ledger records the progress, and ignores a repeated step. A new attempt therefore needs no earlier outcome.
  const attempt = client.now();
  let done = 0;
  return await followRecallSteps(
    recall,
    (after) => client.api.call(getRecallSteps, { id: recall, after, signal: client.signal }),
    async (ops) => {
      client.progress({ message: `Extending the recall (${done} steps done)` });
      await run.submit(`extend ${attempt} ${done}`, () => ops);
      done += ops.length;
    },
  );
}

/** Asks for steps and submits them until none are left. `submit` must execute one transaction. */
export async function followRecallSteps(
  recall: Id<"rcll">,
  nextSteps: (after: string | undefined) => Promise<RecallSteps>,
  submit: (ops: readonly Op[]) => Promise<void>,
): Promise<Extension> {
  const total = { links: 0, parts: 0 };
  const seen = new Set<string>();
  for (let after: string | undefined; ; ) {
    const steps = await nextSteps(after);
    const { links, parts, next } = steps;
    const page = storageName(steps);
    if (seen.has(page))
      throw new InputError(
        "the node keeps listing steps that have been submitted",
        `Run \`touchmark recall extend ${idToText("rcll", recall)}\` with another node.`,
      );
    seen.add(page);
    const ops = [
      ...links.map((link) => op("recall.extend", { recall, link })),
      ...parts.map((part) => op("recall.updateAssemblies", { part })),
    ];
    for (const batch of batchesOf(ops)) await submit(batch);
    total.links += links.length;
    total.parts += parts.length;
    if (links.length === 0 && next === undefined) return total;
    after = next;
  }
}

/** The recall, which must be open and the caller's own. `action` completes the sentence "only sue can ...". */
export async function requireOwnRecall(
  client: WorkflowClient,
  id: Id<"rcll">,
  action: string,
): Promise<Recall> {
  const recall = await client.require(recalls, id);
  requireStatus(`recall ${shortId("rcll", id)}`, recall.status, ["OPEN"], "A withdrawal is permanent.");
  await requireActingAs(client, [recall.issuer], action);
  return recall;
}

/** Withdraws the recall, and then clears the assemblies that contain its units. */
export function withdrawRecall(client: WorkflowClient, recall: Id<"rcll">): Promise<Extension> {
  return client.run("recall.withdraw", { recall }, async (run) => {
    await run.submit("recall.withdraw", async () => {
      const { source } = await requireOwnRecall(client, recall, "withdraw this recall");
      const fund = await client.get(recallFunds, recall);
      if (fund !== undefined && fund.until > client.now())
        throw new InputError(
          `the recall has promised refunds until ${timeToText(fund.until)}`,
          "Wait until then, or ask a validator to propose the withdrawal.",
          "RECALL_FUNDED",
        );
      const title = `Withdraw the recall of ${await describeRecallSource(client, source)}`;
      await client.confirm({
        title,
        lines: [],
        notes: ["Passports stop showing it. This cannot be undone."],
      });
      return op("recall.withdraw", { recall });
    });
    return await extendInRun(client, run, recall);
  });
}

export interface RecallFunding {
  readonly recall: Id<"rcll">;
  readonly currency: string;
  readonly perUnit: Amount;
  readonly units: number;
  /** How long owners can claim. An existing fund keeps its deadline if that is later. */
  readonly openFor: Duration;
}

/** Escrows refunds, or adds to the open fund. */
export async function fundRecall(client: WorkflowClient, input: RecallFunding): Promise<void> {
  const { recall, currency, perUnit, units, openFor } = input;
  await client.submit("recall.fund", input, async () => {
    await requireOwnRecall(client, recall, "fund this recall");
    const before = await client.get(recallFunds, recall);
    if (before !== undefined && (before.currency !== currency || before.perUnit !== perUnit))
      throw new InputError(
        `the open fund pays ${await client.money(before.perUnit, before.currency)} per unit`,
        "Use the same amount to add to it.",
        "TERMS_CHANGED",
      );
    const wanted = client.after(openFor);
    const until = before !== undefined && before.until > wanted ? before.until : wanted;
    const lines = [
      { label: "Refund per unit", value: await client.money(perUnit, currency) },
      { label: "You escrow", value: await client.money(perUnit * units, currency) },
    ];
    const notes = [`You cannot take it back earlier. What is left returns on ${timeToText(until)}.`];
    await client.confirm({ title: `Fund refunds for ${units} recalled units`, lines, notes });
    return op("recall.fund", { recall, currency, perUnit, units, until });
  });
}
