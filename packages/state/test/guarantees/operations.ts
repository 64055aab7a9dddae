/** Builds the operations that the deal, the attackers and the oracles share, including all that produce goods. */
import { Amount, DAY, Nanos, toId } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import {
  bidCommitment,
  bids,
  designs,
  loggerReadingDigest,
  meterReadingDigest,
  PieceTree,
} from "../../src/index.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";
import { currency, DOCUMENT, NETWORK, workshopOf } from "./network.ts";
import type { Asset, Goods } from "./observe.ts";
import { bytesOf, digest, type Fields, hex, sum, toPlain } from "./values.ts";
import type { World } from "./world.ts";

export interface Portion {
  readonly lot: string;
  readonly quantity: number;
}

export interface Output {
  readonly version: string;
  readonly quantity: number;
  /** The batch number, or the start of the units' serial numbers. */
  readonly number: string;
  readonly consumed: readonly Portion[];
  readonly hasPieces?: boolean;
}

export const BATCH_SIZE = 8;
export const reason = "Defect";
export const NEXT_NUMBERS = { reference: "DN-NEXT", ssccs: ["106141411234567897"] };
export const CREDIT_TERMS = { period: 60n * DAY, lateInterest: { bpsPerYear: 0, capBps: 0 } };
export const CHOICE_TIME = 5n * DAY;
export const URGENT_DAYS = 15;
export const LOGGER = { key: hex(keyOf("logger")), limits: [{ measure: "temperature", min: 0, max: 1 }] };

/** The number of a batch from before the deal. All other batches compete for one series of serial numbers. */
export const OLD_BATCH = "OLD";

function series(prefix: string) {
  const serials = Array.from({ length: BATCH_SIZE }, (_, index) => `${prefix}${index + 1}`);
  const tree = new PieceTree(NETWORK.world.chain.hasher, digestOf(prefix), serials);
  return {
    proofs: serials.map((serial, at) => ({ serial, siblings: toPlain(tree.slice(at, at).siblings) })),
    pieces: {
      seed: digest(prefix),
      root: hex(tree.root),
      serials: { kind: "pattern", prefix, start: 1, digits: 1, suffix: "" },
    },
  };
}

const { pieces: PIECES, proofs: PROOFS } = series("S");
const OLD_SERIES = series("W");

function acknowledgeInputs(world: World, inputs: readonly Portion[]): number | undefined {
  return world.view.acknowledgement(...inputs.map((it) => it.lot)) || undefined;
}

function batchFields({ quantity, number, hasPieces }: Output): Fields {
  return { quantity, number, pieces: hasPieces ? PIECES : undefined };
}

function serialsOf({ quantity, number }: Output): string[] {
  return Array.from({ length: quantity }, (_, index) => `${number}-${index}`);
}

export function declareBatch(world: World, output: Output): Named {
  return {
    kind: "job.declare",
    output: { kind: "batch", version: output.version, scrap: 0, ...batchFields(output) },
    consumed: output.consumed,
    acknowledged: acknowledgeInputs(world, output.consumed),
  };
}

export function importBatch({ version, quantity, number, hasPieces }: Output, supplier?: string): Named {
  const pieces = number === OLD_BATCH ? OLD_SERIES.pieces : PIECES;
  return {
    kind: "lot.import",
    rows: [
      { version, quantity, number, pieces: hasPieces ? pieces : undefined, supplier, isQuarantined: false },
    ],
  };
}

export function openJob(
  world: World,
  maker: string,
  { version, quantity, consumed }: Output,
  order?: string,
): Named {
  return {
    kind: "job.open",
    purpose: order === undefined ? { kind: "stock", version } : { kind: "order", order },
    machine: workshopOf(maker).machine,
    lots: consumed,
    quantity,
    settingsDigest: DOCUMENT,
    passport: order === undefined ? "open" : undefined,
    dueBy: world.inDays(order === undefined ? 20 : 60),
    acknowledged: acknowledgeInputs(world, consumed),
  };
}

export function produceBatch(job: string, output: Output): Named {
  return {
    kind: "job.produce",
    job,
    units: [],
    scrap: 0,
    consumed: output.consumed,
    batch: batchFields(output),
  };
}

export function produceUnits(job: string, output: Output): Named {
  return {
    kind: "job.produce",
    job,
    units: serialsOf(output).map((serial) => ({ serial, fingerprints: [] })),
    scrap: 0,
    consumed: output.consumed,
  };
}

export function declareUnits(order: string, output: Output): Named {
  return {
    kind: "job.declare",
    output: { kind: "units", order, serials: serialsOf(output) },
    consumed: output.consumed,
  };
}

export function convertPiece({ id: lot, number }: Goods, position = 0): Named {
  return {
    kind: "piece.convert",
    lot,
    position,
    ...(number === OLD_BATCH ? OLD_SERIES.proofs : PROOFS)[position],
  };
}

export function despatch(world: World, goods: readonly Goods[], receiver: string, order?: string): Named {
  const line = order === undefined ? undefined : 0;
  const items = goods.map(({ kind, id, quantity }) =>
    kind === "lot" ? { kind, lot: id, quantity, line } : { kind, unit: id, line },
  );
  return {
    kind: "shipment.despatch",
    reference: `DN-${world.height}`,
    receiver,
    order,
    ssccs: [],
    until: world.inDays(10),
    items,
  };
}

/** Accepts all the goods, and acknowledges their warnings. */
export function receive({ view }: World, shipment: string): Named {
  const { items = [], adjusts } = view.shipments.find((it) => it.id === shipment) ?? {};
  const credit = adjusts && adjusts.purpose !== "raise" ? view.priceOf(shipment) : undefined;
  const price = credit && { currency: credit.currency, amount: sum(credit.amounts, (it) => it) };
  const differences = items.flatMap(({ goods }, item) => {
    const acknowledged = view.acknowledgement(goods.id);
    return acknowledged === 0 ? [] : { item, missing: 0, damaged: 0, rejected: 0, acknowledged };
  });
  return { kind: "shipment.receive", shipment, differences, price, credited: undefined };
}

export function reportDamage(unit: string): Named {
  return { kind: "service.reportDamage", unit, reason: "Dropped", evidence: DOCUMENT, needsInspection: true };
}

export function reportBreach(world: World, shipment: string, at: bigint): Named {
  const reading = {
    shipment: toId("ship", bytesOf(shipment)),
    measure: "temperature",
    value: 9,
    at: Nanos.of(at),
  };
  const signature = signerOf("logger").sign(loggerReadingDigest(world.chain, reading));
  return { kind: "shipment.reportBreach", ...toPlain({ ...reading, signature }) };
}

export function readMeter(world: World, unit: string, hours: number): Named {
  const values = [{ meter: "hours", value: hours }] as const;
  const reading = { unit: toId("unit", bytesOf(unit)), at: Nanos.of(world.now), values };
  const signature = signerOf("meter").sign(meterReadingDigest(world.chain, reading));
  return { kind: "meter.submit", ...toPlain({ ...reading, signature }) };
}

export function recall(kind: string, id: string): Named {
  return {
    kind: "recall.open",
    source: kind === "unit" ? { kind: "units", ids: [id] } : { kind, id },
    reason,
    certificates: [],
  };
}

export function certify(kind: string, id: string, verdict: string): Named {
  return {
    kind: "certificate.issue",
    subject: { kind, id },
    standard: NETWORK.standard,
    verdict,
    values: [],
    digest: DOCUMENT,
  };
}

export function inspectBatch(batch: string, verdict: string): Named {
  return { kind: "batch.inspect", batch, result: { kind: "stated", verdict }, digest: DOCUMENT };
}

export function passUnit(inspector: string, unit: string): Named {
  const { instrument } = workshopOf(inspector);
  return { kind: "job.inspect", unit, instrument, values: [], digest: DOCUMENT };
}

export function offerCustody(world: World, unit: string, to: string): Named {
  return { kind: "unit.offer", unit, what: "custody", to, until: world.inDays(200) };
}

export function takeCustody(unit: string): Named {
  return { kind: "unit.accept", unit, what: "custody" };
}

/** The offer and the acceptance with which the receiver gets the asset for free. */
export function giveAway(world: World, { kind, id }: Asset, to: string): readonly [Named, Named] {
  const [design, { current = 0 } = {}] = world.view.state.all(designs).find(([, it]) => it.head === id) ?? [];
  const [name, terms] =
    kind === "version"
      ? ["design", { design }]
      : [kind, kind === "unit" ? { unit: id, what: "both" } : { machine: id }];
  return [
    { kind: `${name}.offer`, ...terms, to, ...(kind !== "machine" && { until: world.inDays(1) }) },
    { kind: `${name}.accept`, ...terms, ...(kind === "version" && { head: id, current }) },
  ];
}

export function failLot(lot: string): Named {
  return { kind: "lot.inspect", lot, verdict: "FAIL", reworked: [], digest: DOCUMENT };
}

/** Terms without fees or penalties, so that the price is all that the buyer owes. */
export const ORDER_TERMS = {
  lateMax: 10n * DAY,
  lateBpsPerDay: 0,
  lateCapBps: 0,
  window: 3n * DAY,
  bond: 10,
  arbiter: "Arb",
  arbiterFee: 0,
  termsDigest: DOCUMENT,
};

export function agreement(version: string, quantity?: number): Fields {
  return {
    ...ORDER_TERMS,
    version,
    currency,
    ...(quantity === undefined ? {} : { quantity }),
    inspectionFee: 0,
    requiresSeal: false,
    requiresInspection: false,
    lotStandards: [],
    unitStandards: [],
    activation: "maker",
    jurisdiction: "DE",
    market: "EU",
  };
}

export function requestQuotes(world: World, terms: Fields, maxUnitPrice: number, isSealed: boolean): Named {
  return {
    kind: "rfq.publish",
    agreement: terms,
    maxUnitPrice,
    eligibility: {
      standards: [],
      tags: [],
      regions: [],
      minCompleted: 0,
      maxDisputedBps: 10_000,
      invited: [],
    },
    bidding: isSealed ? { kind: "sealed", revealsBy: world.inDays(2) } : { kind: "open", tick: 1 },
    closesAt: world.inDays(1),
    chooseBy: world.now + CHOICE_TIME,
    dueAt: world.inDays(40),
  };
}

export function bid({ view }: World, rfq: string, unitPrice: number) {
  return { kind: "rfq.bid", rfq, unitPrice, dueAt: view.rfq(rfq)?.dueAt ?? 0n, qualifications: [] };
}

export function sealedBid(world: World, rfq: string, bidder: string, unitPrice: number): Named {
  const commitment = bidCommitment(world.chain, {
    rfq: toId("rfq", bytesOf(rfq)),
    bidder: toId("acct", bytesOf(bidder)),
    unitPrice: Amount.of(unitPrice),
    dueAt: Nanos.of(bid(world, rfq, unitPrice).dueAt),
    salt: digestOf("document"),
  });
  return { kind: "rfq.commit", rfq, commitment: hex(commitment), qualifications: [] };
}

export function reveal({ view }: World, id: string, unitPrice: number): Named {
  const dueAt = view.rfq(view.state.find(bids, id)?.rfq)?.dueAt ?? 0n;
  return { kind: "rfq.reveal", bid: id, unitPrice, dueAt, salt: DOCUMENT };
}

/** A chip without a key needs no signatures. `Ivo` verifies it. */
export function provisionSeal(binder: string, label: string): Named {
  return {
    kind: "seal.provision",
    uid: hex(digestOf(label).slice(0, 7)),
    chip: { kind: "attested", verifiers: ["Ivo"], threshold: 1, binder },
  };
}

export function activateSeal({ height }: World, seal: string, by: string): Named {
  return {
    kind: "seal.attest",
    seal,
    height,
    salt: hex(new Uint8Array(16)),
    purpose: { kind: "activate" },
    by,
    counter: height,
    tampered: false,
  };
}
