/** Lots of material. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import {
  formatMeasurement,
  type Measurement,
  quantityIn,
  shortId,
  storageUnitOf,
} from "@touchmark/client/text";
import { addNanos, type Duration, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Lot, lots, programmes, publicLots } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { confirmPurchase, type TransferOffer } from "../payments/sales.ts";
import { requireActingAs, requireOwnRole, requireStatus } from "../records/checks.ts";
import { findMine, onlyChoice } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";

export interface RegisterLotInput {
  readonly material: string;
  readonly quantity: Measurement;
  /** The default is the caller's only active programme for the material, if there is one. */
  readonly programme?: Id<"prog"> | "none" | undefined;
  /** The default is now. */
  readonly producedAt?: Nanos | undefined;
  /** The time from production to the best-before date. */
  readonly shelfLife?: Duration | undefined;
  /** For example a certificate of analysis. Only the caller can read it until it grants access. */
  readonly document?: FileInput | undefined;
}

async function programmeFor(client: WorkflowClient, { material, programme }: RegisterLotInput) {
  if (programme === "none") return undefined;
  if (programme !== undefined) return { id: programme, record: await client.require(programmes, programme) };
  const active = await findMine(
    client,
    programmes,
    (it, me) => equalBytes(it.producer, me) && it.status === "ACTIVE" && it.class === material,
  );
  return onlyChoice(
    active,
    { plural: "programmes", flag: "--programme" },
    ({ id, record }) =>
      `${shortId("prog", id)}  ${formatMeasurement(record.capacity - record.used, record.unit)} left`,
  );
}

export async function registerLot(
  client: WorkflowClient,
  input: RegisterLotInput,
): Promise<DocumentResult & { readonly lot: Id<"lot">; readonly programme: Id<"prog"> | undefined }> {
  const { receipt, file } = await submitWithDocument(client, "lot.register", input, async (digest) => {
    await requireOwnRole(client, "supplier");
    const programme = await programmeFor(client, input);
    const unit = programme?.record.unit ?? storageUnitOf(input.quantity.unit || "pcs");
    const quantity = quantityIn(input.quantity, unit);
    const left = programme === undefined ? quantity : programme.record.capacity - programme.record.used;
    if (quantity > left)
      throw new InputError(
        `the programme has ${formatMeasurement(left, unit)} of capacity left, not ${formatMeasurement(quantity, unit)}`,
        "Register less, or ask its certifier to run `touchmark programme amend`.",
        "CAPACITY_EXCEEDED",
      );
    const producedAt = input.producedAt ?? (await client.light.readHead()).header.time;
    const bestBefore = input.shelfLife === undefined ? undefined : addNanos(producedAt, input.shelfLife);
    const fields = { class: input.material, unit, quantity, producedAt, bestBefore, digest };
    return { readers: [], ops: op("lot.register", { ...fields, programme: programme?.id }) };
  });
  const [programme] = receipt.ids("prog", "lot.registered", "programme");
  return { lot: receipt.id("lot", "lot.registered", "lot"), programme, file };
}

interface LotInput {
  readonly lot: Id<"lot">;
}

async function requireOwnLot(client: WorkflowClient, id: Id<"lot">, ...statuses: readonly Lot["status"][]) {
  const lot = await client.require(lots, id);
  const name = shortId("lot", id);
  await requireActingAs(client, [lot.owner], `change lot ${name}`);
  requireStatus(`lot ${name}`, lot.status, statuses, `Run \`touchmark lot show ${name}\`.`);
  return lot;
}

function requireFree({ left, reserved, unit }: Lot, quantity: number): void {
  if (quantity <= left - reserved) return;
  throw new InputError(
    `the lot has ${formatMeasurement(left - reserved, unit)} available, not ${formatMeasurement(quantity, unit)}`,
    reserved === 0
      ? "Use a smaller quantity."
      : `Jobs have reserved ${formatMeasurement(reserved, unit)} more.`,
    "QUANTITY_EXCEEDED",
  );
}

export async function splitLot(
  client: WorkflowClient,
  input: LotInput & { readonly quantities: readonly Measurement[] },
): Promise<{ readonly lots: readonly Id<"lot">[] }> {
  const receipt = await client.submit("lot.split", input, async () => {
    const record = await requireOwnLot(client, input.lot, "OPEN");
    const quantities = input.quantities.map((it) => quantityIn(it, record.unit));
    requireFree(
      record,
      quantities.reduce((sum: number, it) => sum + it, 0),
    );
    return op("lot.split", { lot: input.lot, quantities });
  });
  return { lots: receipt.ids("lot", "lot.split", "part") };
}

export async function mergeLots(
  client: WorkflowClient,
  input: { readonly lots: readonly Id<"lot">[]; readonly document?: FileInput | undefined },
): Promise<DocumentResult & LotInput> {
  const { receipt, file } = await submitWithDocument(client, "lot.merge", input, async (digest) => {
    if (input.lots.length < 2)
      throw new InputError("a merge needs at least two lots", "Give the id of each lot.");
    for (const id of input.lots) await requireOwnLot(client, id, "OPEN");
    return { readers: [], ops: op("lot.merge", { lots: input.lots, digest }) };
  });
  return { lot: receipt.id("lot", "lot.merged", "lot"), file };
}

/** Offers a lot. With `quantity`, that much is split off and offered. Returns the offered lot. */
export async function offerLot(
  client: WorkflowClient,
  input: LotInput & TransferOffer & { readonly quantity?: Measurement | undefined },
): Promise<LotInput> {
  const { to, price, expiresIn, quantity } = input;
  return await client.run("lot.offer", input, async (run) => {
    const check = async () => {
      const record = await requireOwnLot(client, input.lot, "OPEN");
      const offered = quantity === undefined ? record.left : quantityIn(quantity, record.unit);
      requireFree(record, offered);
      if (equalBytes(to, record.owner))
        throw new InputError("the lot is already yours", "Choose another recipient.");
      return offered;
    };
    const split =
      quantity &&
      (await run.submit("split", async () =>
        op("lot.split", { lot: input.lot, quantities: [await check()] }),
      ));
    const lot = split?.id("lot", "lot.split", "part") ?? input.lot;
    await run.submit("offer", async () => {
      if (split === undefined) await check();
      return op("lot.offer", { lot, to, price, until: client.after(expiresIn) });
    });
    return { lot };
  });
}

export async function acceptLot(client: WorkflowClient, input: LotInput): Promise<void> {
  await client.submit("lot.accept", input, async () => {
    const { offer, owner, left, unit, class: material } = await client.require(lots, input.lot);
    await requireActingAs(client, [offer?.to], `accept lot ${shortId("lot", input.lot)}`);
    await confirmPurchase(client, `${formatMeasurement(left, unit)} of ${material}`, owner, offer?.price);
    return op("lot.accept", { lot: input.lot, quantity: left, price: offer?.price });
  });
}

export async function writeOffMaterial(
  client: WorkflowClient,
  input: LotInput & { readonly quantity: Measurement },
): Promise<void> {
  await client.submit("lot.lose", input, async () => {
    const record = await requireOwnLot(client, input.lot, "OPEN", "BLOCKED");
    const quantity = quantityIn(input.quantity, record.unit);
    requireFree(record, quantity);
    return op("lot.lose", { lot: input.lot, quantity });
  });
}

/** `rescind` cancels or declines an offer. `withdraw` takes back a lot that was registered by mistake. */
export async function changeLot(
  client: WorkflowClient,
  input: LotInput & { readonly action: "rescind" | "withdraw" | "unblock" },
): Promise<void> {
  await client.submit("lot.change", input, () => op(`lot.${input.action}`, { lot: input.lot }));
}

/** `document` gives the reason, and is public. The certifier needs only the public part of the lot. */
export async function blockLot(
  client: WorkflowClient,
  input: LotInput & { readonly document: FileInput },
): Promise<DocumentResult> {
  const { lot } = input;
  const { file } = await submitWithDocument(client, "lot.block", input, async (reason) => {
    const record = await client.get(publicLots, lot);
    if (record?.programme === undefined)
      throw new InputError(
        `lot ${shortId("lot", lot)} has no programme, so no certifier can block it`,
        "Record the finding with `touchmark certificate issue --verdict fail`.",
        "NOT_YOURS",
      );
    const { certifier } = await client.require(programmes, record.programme);
    await requireActingAs(client, [certifier], "block this lot");
    if (record.isBlocked) throw new InputError("the lot is already blocked", "", "WRONG_STATUS");
    return { readers: "public", ops: op("lot.block", { lot, reason }) };
  });
  return { file };
}
