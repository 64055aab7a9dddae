/** The oracle's records of parts, batches, purchase orders and shipments. */

import type { Op } from "../../../../src/modules/all.ts";
import type { LineTerms, PurchaseOrder, Shipment } from "../../../../src/modules/purchasing/records.ts";
import type { Positions } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";

interface ModelBatch {
  readonly verdict: string;
  readonly hasDecision?: boolean;
  /** The quantity that has not been reversed. */
  readonly remaining: bigint;
  readonly receipt?: { readonly purchase: string; readonly line: number };
  /** The entries in `names` of its number and serial numbers. */
  readonly name: readonly string[];
  readonly serials: readonly (readonly string[])[];
  readonly job: string | undefined;
  readonly seed: Uint8Array | undefined;
}

interface RemovedGoods {
  readonly quantity: bigint;
  readonly positions: Positions | undefined;
  readonly certificates: readonly string[];
}

interface ModelWriteOff extends RemovedGoods {
  readonly wasQuarantined: boolean;
}

export interface ModelLine extends LineTerms {
  readonly inTransit: bigint;
  readonly received: bigint;
  readonly returned?: bigint;
}

export interface ModelPurchase extends Pick<PurchaseOrder, "currency" | "payment" | "revision" | "status"> {
  readonly buyer: string;
  readonly supplier: string | undefined;
  readonly lines: readonly ModelLine[];
  readonly proposal: { readonly by: string; readonly lines: readonly LineTerms[] } | undefined;
}

export interface ModelItem {
  /** Undefined for a unit. */
  readonly lot: string | undefined;
  readonly version: string | undefined;
  readonly quantity: bigint;
  readonly line: number | undefined;
}

interface ReceivedItem extends ModelItem {
  /** The receiver's lot, and the order's line before this item. */
  readonly into: string | undefined;
  readonly before: ModelLine | undefined;
  readonly kept: bigint;
  readonly unaccepted: bigint;
  readonly uncredited: bigint;
}

export interface ModelReceipt {
  readonly items: readonly ReceivedItem[];
  readonly invoice: string | undefined;
  readonly creditable: bigint;
  readonly hadBreach: boolean;
  /** The credits whose events have yet to be followed. */
  readonly credits: readonly bigint[];
}

export interface ModelShipment extends Pick<Shipment, "until" | "logger" | "status"> {
  readonly sender: string;
  readonly receiver: string;
  readonly adjusts?: Extract<Op, { kind: "shipment.adjust" }>;
  readonly price: { readonly currency: string; readonly amounts: readonly bigint[] } | undefined;
  readonly carriers: readonly string[];
  readonly order: string | undefined;
  readonly despatchedAt: bigint;
  readonly isReversalAllowed?: boolean;
  readonly items: readonly ModelItem[];
}

export class SeriesModel {
  /** The unit of measure of each part. */
  partUnits = new Map<string, string>();
  /** For each part, in the order of registration: its owner and number. */
  families = new Map<string, string>();
  /** Keyed by part and company. */
  consents = new Map<string, boolean>();
  /** The owner's part, keyed by owner and supplier's version. */
  mappings = new Map<string, string>();
  /** The part numbers, batch numbers, serial numbers and references that each company has used. */
  names = new Set<string>();
  /** The version and quantity, keyed by importer and reference. */
  imports = new Map<string, string>();
  batches = new Map<string, ModelBatch>();
  /** What can still return, keyed by batch and lot. */
  inputs = new Map<string, RemovedGoods>();
  /** What outside customers have, keyed by sender and lot. */
  outside = new Map<string, { readonly quantity: bigint; readonly positions: Positions | undefined }>();
  /** Keyed by company and lot. */
  writeOffs = new Map<string, ModelWriteOff>();
  /** The lot to which a failure moved the goods, keyed by company and lot. */
  failedSplits = new Map<string, string>();
  /** The number of restored and found lots, keyed by company and batch or lot. */
  surpluses = new Map<string, number>();
  receipts = new Map<string, ModelReceipt>();
  purchases = new Map<string, ModelPurchase>();
  shipments = new Map<string, ModelShipment>();

  copy(): SeriesModel {
    const copy = new SeriesModel();
    copy.partUnits = new Map(this.partUnits);
    copy.families = new Map(this.families);
    copy.consents = new Map(this.consents);
    copy.mappings = new Map(this.mappings);
    copy.outside = new Map(this.outside);
    copy.names = new Set(this.names);
    copy.imports = new Map(this.imports);
    copy.inputs = new Map(this.inputs);
    copy.writeOffs = new Map(this.writeOffs);
    copy.failedSplits = new Map(this.failedSplits);
    copy.surpluses = new Map(this.surpluses);
    copy.batches = new Map(this.batches);
    copy.receipts = new Map(this.receipts);
    copy.purchases = new Map(this.purchases);
    copy.shipments = new Map(this.shipments);
    return copy;
  }
}

export function showVerdict({ verdict }: Pick<ModelBatch, "verdict">): string {
  return verdict;
}

export function showPurchase({
  buyer,
  supplier,
  lines,
  revision,
  status,
}: PurchaseOrder | ModelPurchase): string {
  return show({ buyer, supplier, lines, revision, status });
}
