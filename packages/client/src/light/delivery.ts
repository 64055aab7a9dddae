/** OP-4: what an outside customer reads with the link on its delivery note. All of it is proven. */
import { bytesToHex, type Digest, hexToBytes, isRejection, must, Quantity, toDigest } from "@touchmark/core";
import {
  attachments,
  batches,
  type DeliveredGoods,
  type DeliveryItem,
  type DeliveryNote,
  deliveryLinks,
  designVersions,
  type Keyspace,
  publicLots,
  recallBacklog,
  SINGLETON_KEY,
  versionCertificates,
} from "@touchmark/state";
import { METADATA_BYTES_MAX, parseMetadata } from "../files/catalogue/metadata.ts";
import { proveKnownVersion } from "./known-version.ts";
import { readCertificate, readParty } from "./passport-product.ts";
import type { PassportSource } from "./passport-source.ts";
import { type OpenRecall, openRecallsOn } from "./recalls.ts";
import { DELIVERY_PREFIX, pageUrl } from "./unit-label.ts";

/** Far above the usual limit of one issuer (RC-18). The reader is warned of any further recalls. */
const RECALLS_SHOWN_MAX = 256;

export function deliveryUrl(base: string, token: Digest): string {
  return pageUrl(base, DELIVERY_PREFIX + bytesToHex(token));
}

/** A delivery to a subcontractor names its step instead of a customer's order. */
export const SUBCONTRACT_PREFIX = "Subcontracted: ";

export function subcontractOf({ customerOrder }: Pick<DeliveryNote, "customerOrder">): string | undefined {
  return customerOrder?.startsWith(SUBCONTRACT_PREFIX)
    ? customerOrder.slice(SUBCONTRACT_PREFIX.length)
    : undefined;
}

async function titleOf(source: PassportSource, { version: id }: DeliveredGoods): Promise<string | undefined> {
  if (id === undefined) return undefined;
  const part = (await source.read(designVersions, id)).value?.part;
  if (part !== undefined) return `${part.number} ${part.revision}`.trim();
  const file = (await source.read(attachments, { kind: "version", id })).value?.find(
    (it) => it.role === "metadata",
  );
  const bytes = file && (await source.file(file, METADATA_BYTES_MAX));
  const metadata = bytes && parseMetadata(bytes);
  return isRejection(metadata) ? undefined : metadata?.title;
}

async function readGoods(source: PassportSource, item: DeliveredGoods) {
  const get = async <K, V>(space: Keyspace<K, V>, key: K) => (await source.read(space, key)).value;
  const [lot, batch, ofVersion, title] = await Promise.all([
    get(publicLots, item.lot),
    item.batch && get(batches, item.batch),
    item.version && get(versionCertificates, item.version),
    titleOf(source, item),
  ]);

  const warnings: string[] = [];
  const onPending = () =>
    void warnings.push("The ledger is still copying warnings to these goods. Check again shortly.");
  const recalls: OpenRecall[] = [];
  for await (const recall of openRecallsOn(get, { kind: "lot", id: item.lot }, onPending)) {
    if (recalls.length === RECALLS_SHOWN_MAX) {
      warnings.push("These goods have further recalls. Ask the sender for them.");
      break;
    }
    recalls.push(recall);
  }

  const ids = [lot, ofVersion].flatMap((it) => it?.certificates ?? []);
  const certificates = await Promise.all(ids.map((id) => readCertificate(source, id)));

  return {
    title: title ?? lot?.class ?? "",
    number: batch?.number ?? "",
    recalls,
    warnings,
    certificates,
  };
}
export type ProvenDeliveredGoods = Awaited<ReturnType<typeof readGoods>>;
export type ProvenDeliveryItem = DeliveryItem & ProvenDeliveredGoods;

/** Adds up the lots of a batch, unless their warnings or certificates differ. */
function byBatch(items: readonly ProvenDeliveryItem[]): readonly ProvenDeliveryItem[] {
  const groups = Map.groupBy(items, ({ batch, lot, recalls, warnings, certificates }) =>
    JSON.stringify([batch ?? lot, recalls, warnings, certificates], (_, it) =>
      typeof it === "bigint" ? `${it}` : it,
    ),
  );
  return Array.from(groups.values(), (all) => {
    const sum = (name: "quantity" | "returned" | "offered") =>
      Quantity.of(all.reduce((total, it) => total + it[name], 0));
    const totals = { quantity: sum("quantity"), returned: sum("returned"), offered: sum("offered") };
    return { ...must(all[0], "an item"), ...totals };
  });
}

/** `link` is the address on the delivery note, or its last part. Throws if the node cannot prove a record. */
export async function readDelivery(source: PassportSource, link: string) {
  const hex = new RegExp(`${DELIVERY_PREFIX}([0-9a-f]{64})$`).exec(link)?.[1];
  const token = hex === undefined ? undefined : hexToBytes(hex);
  const proven = token && (await source.read(deliveryLinks, toDigest(token)));
  if (proven?.value === undefined) return { status: "unknown" } as const;

  const { note, goods = [] } = proven.value;
  // Without a backlog here, the later reads miss no recall that is open now.
  const hasBacklog = (await source.read(recallBacklog, SINGLETON_KEY)).value !== undefined;

  if (note === undefined) {
    const proofs: ProvenDeliveredGoods[] = [];
    for (const item of goods) proofs.push(await readGoods(source, item));
    await proveKnownVersion(source);
    return { status: "replaced", items: proofs, hasBacklog } as const;
  }

  const items: ProvenDeliveryItem[] = [];
  for (const item of note.items) items.push({ ...item, ...(await readGoods(source, item)) });
  await proveKnownVersion(source);
  return {
    status: "found",
    note,
    items: byBatch(items),
    hasBacklog,
    sender: await readParty(source, note.sender),
    time: proven.time,
  } as const;
}
