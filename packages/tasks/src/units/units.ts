/** What happens to a unit after it is made: transfers, assembly, flags, notes and its end of life. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id } from "@touchmark/core";
import {
  designs,
  designVersions,
  hasRole,
  jobs,
  orders,
  participants,
  publicUnits,
  type Unit,
  units,
} from "@touchmark/state";
import { type DocumentPlan, type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { confirmPurchase, dueLines, type TransferOffer } from "../payments/sales.ts";
import { type Acknowledgement, acknowledgementFor } from "../recalls/recall-remedies.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { requireLive } from "../records/live-units.ts";
import { confirmRemoval } from "../records/unit-usage.ts";
import type { WorkflowClient } from "../runtime/client.ts";

interface UnitInput {
  readonly unit: Id<"unit">;
}

interface UnitDocument extends UnitInput {
  readonly document: FileInput;
}

export async function offerUnit(
  client: WorkflowClient,
  input: UnitInput & TransferOffer & Pick<FieldsOf<"unit.offer">, "what" | "coreCharge">,
): Promise<void> {
  const { unit, what, to, price, expiresIn, coreCharge } = input;
  await client.submit("unit.offer", input, async () => {
    const isSale = what !== "custody" || price !== undefined;
    const { serial, owner, custodian, offer } = await (isSale
      ? requireLive(client, unit)
      : client.require(units, unit));
    if (what !== "custody") await requireActingAs(client, [owner], `transfer the ownership of ${serial}`);
    if (what !== "ownership") await requireActingAs(client, [custodian], `transfer the custody of ${serial}`);
    if (offer !== undefined && offer.until > client.now())
      throw new InputError(
        `${serial} is already offered`,
        `Cancel that offer with \`touchmark unit rescind ${shortId("unit", unit)}\`.`,
        "WRONG_STATUS",
      );
    return op("unit.offer", { unit, what, to, price, until: client.after(expiresIn), coreCharge });
  });
}

export async function acceptUnit(client: WorkflowClient, input: UnitInput & Acknowledgement): Promise<void> {
  await client.submit("unit.accept", input, async () => {
    const { serial, offer, owner, custodian } = await client.require(units, input.unit);
    const seller = offer?.what === "custody" ? custodian : owner;
    if (offer === undefined || seller === undefined)
      throw new InputError(
        `${serial} is not offered`,
        "Its owner can run `touchmark unit transfer`.",
        "WRONG_STATUS",
      );
    await requireActingAs(client, [offer.to], `accept ${serial}`);
    const acknowledged =
      offer.what === "custody" ? undefined : await acknowledgementFor(client, input.unit, input);
    await confirmPurchase(
      client,
      offer.what === "both" ? serial : `the ${offer.what} of ${serial}`,
      seller,
      offer.price,
      offer.coreCharge,
    );
    return op("unit.accept", {
      unit: input.unit,
      acknowledged,
      what: offer.what,
      price: offer.price,
      coreCharge: offer.coreCharge,
    });
  });
}

export async function installUnit(
  client: WorkflowClient,
  input: Omit<FieldsOf<"unit.install">, "acknowledged"> & Acknowledgement,
): Promise<void> {
  await client.submit("unit.install", input, async () => {
    await requireLive(client, input.unit);
    const { unit, into, slot } = input;
    return op("unit.install", {
      unit,
      into,
      slot,
      acknowledged: await acknowledgementFor(client, unit, input),
    });
  });
}

/** `rescind` cancels an offer, `remove` takes a part out of its assembly, and `release` ends a pledge. */
export async function changeUnit(
  client: WorkflowClient,
  input: UnitInput & { readonly action: "rescind" | "remove" | "unflag" | "release" },
): Promise<void> {
  await client.submit("unit.change", input, async () => {
    const assembly =
      input.action === "remove" ? (await client.get(publicUnits, input.unit))?.parent : undefined;
    if (assembly !== undefined) await confirmRemoval(client, assembly, [input.unit]);
    return op(`unit.${input.action}`, { unit: input.unit });
  });
}

export async function flagUnit(client: WorkflowClient, input: FieldsOf<"unit.flag">): Promise<void> {
  await client.submit("unit.flag", input, () => op("unit.flag", input));
}

export async function pledgeUnit(client: WorkflowClient, input: FieldsOf<"unit.pledge">): Promise<void> {
  await client.submit("unit.pledge", input, async () => {
    await requireLive(client, input.unit);
    return op("unit.pledge", input);
  });
}

/** Scraps a defective unit, or retires one at the end of its life. */
export async function disposeOfUnit(
  client: WorkflowClient,
  input: FieldsOf<"unit.scrap"> & { readonly action: "scrap" | "retire" },
): Promise<void> {
  const { unit, how, action } = input;
  await client.submit("unit.dispose", input, async () => {
    const { serial, owner, children } = await (action === "retire"
      ? requireLive(client, unit)
      : client.require(units, unit));
    await requireActingAs(client, [owner], `${action} ${serial}`);
    await confirmRemoval(
      client,
      unit,
      children.map((it) => it.unit),
    );
    const notes = ["Its seals are retired and its parts become separate units. This cannot be undone."];
    await client.confirm({ title: `${action === "scrap" ? "Scrap" : "Retire"} ${serial}`, lines: [], notes });
    return op(`unit.${action}`, { unit, how });
  });
}

/** Pays the royalties and the kit fee of a unit that its buyer did not pay for, so that it can be sold. */
export async function regulariseUnit(client: WorkflowClient, input: UnitInput): Promise<void> {
  await client.submit("unit.regularise", input, async () => {
    const { serial, maker, royalty, job } = await client.require(units, input.unit);
    await requireActingAs(client, [maker], `regularise ${serial}`);
    requireStatus(`the royalty of ${serial}`, royalty, ["DUE"], "Nothing is owed.");
    const lines = await dueLines(client, await client.require(jobs, job), 1);
    if (lines.length > 0) await client.confirm({ title: `Pay what is due on ${serial}`, lines });
    return op("unit.regularise", input);
  });
}

/** The design's owner, the maker and the buyer, who decide about a unit that failed inspection. */
export async function partiesToUnit(
  client: WorkflowClient,
  { version, maker, order }: Pick<Unit, "version" | "maker"> & Partial<Pick<Unit, "order">>,
): Promise<readonly (Id<"acct"> | undefined)[]> {
  const { owner } = await client.require(designs, (await client.require(designVersions, version)).design);
  return [owner, maker, order && (await client.require(orders, order)).terms.buyer];
}

async function requireFailed(client: WorkflowClient, id: Id<"unit">) {
  const unit = await client.get(publicUnits, id);
  if (unit?.quality === "FAIL") return unit;
  const name = unit?.serial ?? shortId("unit", id);
  throw new InputError(`${name} has not failed an inspection`, "Check the serial number.", "WRONG_STATUS");
}

async function submitForUnit(
  client: WorkflowClient,
  name: string,
  input: UnitDocument,
  plan: (digest: Digest) => Promise<DocumentPlan>,
): Promise<DocumentResult> {
  return { file: (await submitWithDocument(client, name, input, plan)).file };
}

/** Records the rework of a failed unit, which must then be inspected again. */
export function reworkUnit(client: WorkflowClient, input: UnitDocument): Promise<DocumentResult> {
  return submitForUnit(client, "unit.rework", input, async (digest) => {
    await requireFailed(client, input.unit);
    const unit = await client.require(units, input.unit);
    await requireActingAs(client, [unit.owner, unit.maker], `rework ${unit.serial}`);
    return {
      readers: await partiesToUnit(client, unit),
      ops: op("unit.rework", { unit: input.unit, digest }),
    };
  });
}

/** Accepts a failed unit. It passes once the design's owner and the buyer have accepted the same document. */
export function concedeUnit(client: WorkflowClient, input: UnitDocument): Promise<DocumentResult> {
  return submitForUnit(client, "unit.concede", input, async (digest) => {
    // The design's owner may not read the unit's private record, so only the public one is used.
    const readers = await partiesToUnit(client, await requireFailed(client, input.unit));
    return { readers, ops: op("unit.concede", { unit: input.unit, digest }) };
  });
}

async function requireWitness(client: WorkflowClient, id: Id<"unit">): Promise<void> {
  const me = await client.me();
  const maker = (await client.get(publicUnits, id))?.maker;
  if (maker !== undefined && equalBytes(maker, me)) return;
  if (hasRole(await client.require(participants, me), "certifier", client.now())) return;
  let unit = await client.require(units, id);
  const { serial } = unit;
  while (unit.parent !== undefined) unit = await client.require(units, unit.parent);
  await requireActingAs(
    client,
    [maker, unit.custodian],
    `add to the record of ${serial}, apart from certifiers`,
  );
}

/** Adds a note to the digital thread. `corrects` is the index of an earlier event. */
export function addUnitNote(
  client: WorkflowClient,
  input: UnitDocument & { readonly isPublic?: boolean | undefined; readonly corrects?: number | undefined },
): Promise<DocumentResult> {
  const { unit, corrects, isPublic } = input;
  return submitForUnit(client, "unit.note", input, async (digest) => {
    await requireWitness(client, unit);
    return { readers: isPublic === true ? "public" : [], ops: op("unit.note", { unit, digest, corrects }) };
  });
}

/** Records the digest of a scan that identifies the physical unit. The scan is stored encrypted. */
export function fingerprintUnit(client: WorkflowClient, input: UnitDocument): Promise<DocumentResult> {
  return submitForUnit(client, "unit.fingerprint", input, async (fingerprint) => {
    await requireWitness(client, input.unit);
    return { readers: [], ops: op("unit.fingerprint", { unit: input.unit, fingerprint }) };
  });
}
