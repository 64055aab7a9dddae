/** Issuing seals, attaching them to units, and reporting suspect ones. */

import { bindSeal, InputError, op, provisionSeal, type SealChip, TransactionError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, type Id } from "@touchmark/core";
import {
  arbiterRoster,
  orders,
  publicSeals,
  type Seal,
  SINGLETON_KEY,
  seals as sealRecords,
  sealSlots,
  sealUids,
  units,
} from "@touchmark/state";
import { scanSeals, sealsOnUnits } from "../chips/seal-scans.ts";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs, requireOwnRole, requireStatus } from "../records/checks.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";

interface Seals {
  readonly seals: readonly Id<"seal">[];
}

const BATCH_NAME_BYTES = 4;
/** SE-3: the refusals for a participant that may not activate the seal. */
const ACTIVATOR_CODES: readonly string[] = ["NOT_YOURS", "NOT_INDEPENDENT", "ROLE_MISSING"];

export interface IssueSealsInput {
  /** Existing chips, or the number of chips to get from `chipNamed`. */
  readonly chips:
    | readonly SealChip[]
    | { readonly count: number; readonly chipNamed: (name: string) => Promise<SealChip> };
}

/** Registers chips as blank seals. A resumed run asks `chipNamed` for the same names. */
export function issueSeals(client: WorkflowClient, { chips }: IssueSealsInput): Promise<Seals> {
  const request = "count" in chips ? chips.count : chips.map((it) => it.uid);
  return client.run("seal.issue", request, async (run) => {
    await requireOwnRole(client, "sealIssuer");
    const batch = bytesToHex(
      await run.remember("batch", () => crypto.getRandomValues(new Uint8Array(BATCH_NAME_BYTES))),
    );
    const all =
      "count" in chips
        ? await Promise.all(
            Array.from({ length: chips.count }, (_, at) => chips.chipNamed(`${batch}-${at + 1}`)),
          )
        : chips;
    const issuer = await client.me();
    const seals: Id<"seal">[] = [];
    for (const [at, group] of batchesOf(all).entries()) {
      const build = () => Promise.all(group.map((it) => provisionSeal(client.chainId, it, issuer)));
      seals.push(...(await run.submit(`issue ${at}`, build)).ids("seal", "seal.provisioned", "seal"));
    }
    return { seals };
  });
}

/** Up to `count` of the chips that are registered as seals and not yet attached. */
export async function findBlankSeals(client: WorkflowClient, chips: readonly SealChip[], count: number) {
  const blanks: { readonly seal: Id<"seal">; readonly chip: SealChip }[] = [];
  for (const chip of chips) {
    if (blanks.length === count) break;
    const seal = await client.get(sealUids, chip.uid);
    if (seal && (await client.get(publicSeals, seal))?.status === "PROVISIONED") blanks.push({ seal, chip });
  }
  return blanks;
}

async function blankSeals(client: WorkflowClient, chips: readonly SealChip[], count: number) {
  const blanks = await findBlankSeals(client, chips, count);
  if (blanks.length === count) return blanks;
  throw new InputError(
    `too few blank seals: ${count} needed, ${blanks.length} found`,
    "A seal issuer can run `touchmark seal issue`. Copy its chip files to the `chips` directory in your home.",
    "NOT_FOUND",
  );
}

export interface SealingInput {
  readonly units: readonly Id<"unit">[];
  /** The chips within reach. */
  readonly chips: readonly SealChip[];
}

export interface AttachedSeals extends Seals {
  /** Who must activate the seals. Undefined if they are active. */
  readonly activator: "inspector" | "buyer" | "independent" | undefined;
}

async function activatorOf(client: WorkflowClient, unit: Id<"unit">) {
  const { order, royalty } = await client.require(units, unit);
  // A sold unit's order has ended, and its owner may not be allowed to read it.
  const record = order && royalty === "DUE" ? await client.require(orders, order) : undefined;
  const isOpen = record !== undefined && record.status !== "SETTLED" && record.status !== "CANCELLED";
  return isOpen ? record.terms.activation : "independent";
}

/** Attaches a blank seal to each unit whose slot is free, and activates it if the order leaves that to the maker. */
export function attachSeals(
  client: WorkflowClient,
  { units: all, slot, chips }: SealingInput & { readonly slot: string },
): Promise<AttachedSeals> {
  const sealIn = async (unit: Id<"unit">) =>
    (await client.get(sealSlots, unit))?.find((it) => it.slot === slot)?.seal;
  return client.run("seal.attach", { units: all, slot }, async (run) => {
    const unsealed: Id<"unit">[] = [];
    for (const unit of all) {
      const { owner, serial } = await client.require(units, unit);
      await requireActingAs(client, [owner], `seal ${serial}`);
      if ((await sealIn(unit)) === undefined) unsealed.push(unit);
    }
    if (unsealed.length < all.length)
      client.warn(
        `Units that already have a seal in the slot "${slot}" keep it: ${all.length - unsealed.length}.`,
      );
    const blanks = (await blankSeals(client, chips, unsealed.length)).flatMap((blank, at) => {
      const unit = unsealed[at];
      return unit === undefined ? [] : [{ ...blank, unit }];
    });
    for (const group of batchesOf(blanks)) {
      const build = () =>
        Promise.all(
          group.map(({ seal, chip, unit }) => bindSeal(client.chainId, chip, { seal, unit, slot })),
        );
      await run.submit(`attach ${group.map((it) => bytesToHex(it.unit))}`, build);
    }
    const seals: Id<"seal">[] = [];
    const byMaker: Id<"unit">[] = [];
    let activator: AttachedSeals["activator"];
    for (const unit of all) {
      const seal = await sealIn(unit);
      const party = await activatorOf(client, unit);
      if (seal !== undefined) seals.push(seal);
      if (party === "maker") byMaker.push(unit);
      else if (seal && (await client.get(publicSeals, seal))?.status === "BOUND") activator = party;
    }
    await scanSeals(client, run, { units: byMaker, purpose: { kind: "activate" }, chips });
    return { seals, activator };
  });
}

/** Confirms that each new seal is on the right unit, by scanning its chip. */
export function activateSeals(client: WorkflowClient, { units: ids, chips }: SealingInput): Promise<Seals> {
  return client.run("seal.activate", ids, async (run) => {
    const found = await sealsOnUnits(client, ids);
    for (const { record, serial } of found)
      if (record.profile === "attested" && record.status === "BOUND")
        client.warn(`The seal of ${serial} is an NFC tag. Activate it with \`touchmark ntag activate URL\`.`);
    if (found.length === 0)
      throw new InputError(
        "there is no seal to activate",
        "The owner must run `touchmark seal attach` first.",
        "NOT_FOUND",
      );
    const seals = await scanSeals(client, run, { units: ids, purpose: { kind: "activate" }, chips }).catch(
      (error: unknown) => {
        if (!(error instanceof TransactionError) || !ACTIVATOR_CODES.includes(error.code)) throw error;
        throw new InputError(
          "you may not activate this seal",
          "An open order says who does. Otherwise it is a participant that is independent of the maker, or a certifier if the maker did not attach the seal.",
          error.code,
        );
      },
    );
    return { seals };
  });
}

interface SealInput {
  readonly seal: Id<"seal">;
}

async function requireSeal(client: WorkflowClient, id: Id<"seal">, status: Seal["status"]) {
  const seal = (await client.get(publicSeals, id)) ?? (await client.require(sealRecords, id));
  const name = shortId("seal", id);
  requireStatus(`seal ${name}`, seal.status, [status], `Run \`touchmark seal show ${name}\`.`);
  return seal;
}

/** Reports a seal as suspect, against a bond. The arbiters and the seal's issuer can read `document`. */
export async function reportSeal(
  client: WorkflowClient,
  input: SealInput & { readonly currency: string; readonly document: FileInput },
): Promise<DocumentResult> {
  const { seal, currency } = input;
  const { file } = await submitWithDocument(client, "seal.report", input, async (digest) => {
    const { issuer } = await requireSeal(client, seal, "ACTIVE");
    await client.confirm({
      title: `Report seal ${shortId("seal", seal)} as suspect`,
      lines: [
        { label: "Your bond", value: await client.money(await client.parameter("reportBond"), currency) },
      ],
      notes: ["You lose the bond unless an arbiter finds in time that the seal is not genuine."],
    });
    const arbiters = (await client.get(arbiterRoster, SINGLETON_KEY)) ?? [];
    return { readers: [issuer, ...arbiters], ops: op("seal.report", { seal, currency, digest }) };
  });
  return { file };
}

/** An arbiter's decision about a suspect seal. `document` gives the reasons, and is public. */
export async function ruleOnSeal(
  client: WorkflowClient,
  input: SealInput & { readonly isGenuine: boolean; readonly document?: FileInput | undefined },
): Promise<DocumentResult> {
  const { seal, isGenuine } = input;
  const { file } = await submitWithDocument(client, "seal.rule", input, async (digest) => {
    await requireOwnRole(client, "arbiter");
    await requireSeal(client, seal, "SUSPECT");
    const effect = isGenuine
      ? "The seal becomes active, and a reporter loses its bond."
      : "The seal is retired, its unit is marked permanently, and a reporter's bond is returned.";
    const title = `Rule that seal ${shortId("seal", seal)} is ${isGenuine ? "genuine" : "counterfeit"}`;
    await client.confirm({ title, lines: [], notes: [effect] });
    return { readers: "public", ops: op("seal.clear", { seal, isGenuine, digest }) };
  });
  return { file };
}

export async function changeSeal(
  client: WorkflowClient,
  input: SealInput & { readonly action: "suspend" | "resume" | "retire" },
): Promise<void> {
  const { seal, action } = input;
  await client.submit("seal.change", input, async () => {
    if (action !== "retire") await requireSeal(client, seal, action === "suspend" ? "ACTIVE" : "SUSPENDED");
    else {
      const notes = ["Its unit is not genuine until a new seal is activated. This cannot be undone."];
      await client.confirm({ title: `Retire seal ${shortId("seal", seal)}`, lines: [], notes });
    }
    return op(`seal.${action}`, { seal });
  });
}
