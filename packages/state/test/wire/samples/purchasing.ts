import { DAY } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [purchase, shipment] = [sampleId("pord", 1), sampleId("ship", 2)];
const [buyer, supplier, carrier] = [sampleId("acct", 3), sampleId("acct", 4), sampleId("acct", 5)];
const [version, lot] = [sampleId("vers", 6), sampleId("lot", 7)];
const line = { version, quantity: 500, dueAt: SAMPLE_TIME, price: { amount: SAMPLE_AMOUNT, per: 1_000 } };
const hiddenPrices = { registrant: buyer, digest: sampleDigest(8) };
const positions = [{ first: 3, last: 8 }];
const shortfall = { missing: 1, damaged: 2, rejected: 3 };
const reading = { measure: "temperature C", value: -500, at: SAMPLE_TIME };
const order = { purchase, buyer, supplier };
const route = { shipment, sender: supplier, receiver: buyer };
const item = {
  ...route,
  item: 1,
  goods: { kind: "lot", id: lot },
  version,
  quantity: 50,
  unit: "pcs",
  line: 2,
};

const [partner, token] = [sampleDigest(34), sampleDigest(35)];
const delivered = { lot, quantity: 6, positions };
const deliveryNote = { sender: supplier, reference: "DN-7" };

export const purchasingSamples: Samples = {
  operations: [
    {
      kind: "partner.record",
      fingerprint: sampleDigest(36),
      partners: [{ reference: partner, details: sampleDigest(37) }],
      copies: [{ key: sampleDigest(38), encrypted: new Uint8Array(64).fill(39) }],
    },
    {
      kind: "delivery.send",
      reference: "DN-7",
      partner,
      customerOrder: "4500017",
      token,
      items: [delivered],
    },
    { kind: "delivery.takeBack", items: [delivered], reason: "Unused" },
    { kind: "delivery.replaceLink", reference: "DN-7", token },
    {
      kind: "purchase.create",
      reference: "PO-1",
      supplier,
      outsideSupplier: sampleDigest(34),
      currency: "EUR",
      payment: { kind: "invoice", terms: { period: DAY, lateInterest: { bpsPerYear: 800, capBps: 500 } } },
      hiddenPrices,
      lines: [{ ...line, received: 7 }],
    },
    {
      kind: "shipment.adjust",
      shipment,
      purpose: "lower",
      reference: "RMA-1",
      reason: "Cracked",
      reopens: true,
      until: SAMPLE_TIME,
      items: [{ item: 1, lot, quantity: 6, positions, credit: 54 }],
    },
    {
      kind: "credit.issue",
      shipment,
      reference: "CN-1",
      reason: "Late",
      basis: { kind: "goods", items: [{ item: 1, quantity: 6, credit: 54 }] },
    },
    { kind: "purchase.confirm", purchase },
    { kind: "purchase.propose", purchase, revision: 1, change: { lines: [line], hiddenPrices } },
    { kind: "purchase.agree", purchase, revision: 2 },
    { kind: "purchase.cancel", purchase },
    { kind: "purchase.close", purchase },
    {
      kind: "purchase.receive",
      purchase,
      deliveries: [{ line: 2, quantity: 50, number: "A077", bestBefore: SAMPLE_TIME }],
    },
    {
      kind: "shipment.despatch",
      price: { currency: "EUR", amounts: [900, 40] },
      reference: "DN-1",
      receiver: buyer,
      order: purchase,
      packingList: sampleId("file", 9),
      ssccs: ["106141411234567897"],
      logger: { key: sampleDigest(10), limits: [{ measure: reading.measure, min: 2_000, max: 8_000 }] },
      until: SAMPLE_TIME,
      items: [
        { kind: "lot", lot, line: 2, quantity: 6, positions },
        { kind: "unit", unit: sampleId("unit", 11), line: 3 },
      ],
    },
    { kind: "shipment.handOver", shipment, carrier },
    { kind: "shipment.reportBreach", shipment, ...reading, signature: new Uint8Array(64).fill(12) },
    { kind: "shipment.allowReversal", shipment },
    { kind: "shipment.takeBack", shipment },
    {
      kind: "shipment.receive",
      price: { currency: "EUR", amount: 940 },
      credited: 60,
      shipment,
      differences: [{ item: 1, ...shortfall, positions, acknowledged: 4 }],
    },
  ],
  timers: [{ kind: "shipment.readingsEnd", notice: sampleId("rcll", 1) }],
  events: [
    { kind: "partner.recorded", company: supplier },
    { kind: "delivery.sent", ...deliveryNote, partner, ...delivered },
    {
      kind: "delivery.reduced",
      ...deliveryNote,
      by: supplier,
      reason: "Unused",
      isOffered: true,
      into: sampleId("lot", 40),
      ...delivered,
    },
    { kind: "delivery.linkReplaced", ...deliveryNote },
    {
      kind: "shipment.adjusted",
      ...route,
      adjustment: sampleId("ship", 13),
      purpose: "lower",
      received: [38],
      by: buyer,
      reason: "Cracked",
    },
    {
      kind: "credit.issued",
      ...order,
      credit: sampleId("crdn", 14),
      shipment,
      invoice: sampleId("inv", 15),
      by: supplier,
      reason: "Late",
    },
    {
      kind: "receivable.credited",
      invoice: sampleId("inv", 15),
      receivable: sampleId("rcv", 16),
      holder: supplier,
      currency: "EUR",
      amount: SAMPLE_AMOUNT,
    },
    { kind: "purchase.created", ...order, reference: "PO-1" },
    { kind: "purchase.confirmed", ...order },
    { kind: "purchase.proposed", ...order, by: buyer },
    { kind: "purchase.proposalDropped", ...order, by: supplier },
    { kind: "purchase.changed", ...order },
    { kind: "purchase.ended", ...order, status: "COMPLETED" },
    { kind: "purchase.received", purchase, buyer, line: 2, quantity: 50, lot },
    { kind: "shipment.despatched", ...route, reference: "DN-1", purchase },
    { kind: "shipment.itemDespatched", ...item },
    { kind: "shipment.handedOver", ...route, from: supplier, carrier },
    { kind: "shipment.breached", ...route, ...reading },
    { kind: "shipment.reversalAllowed", ...route },
    { kind: "shipment.takenBack", ...route },
    { kind: "shipment.received", ...route, purchase },
    { kind: "shipment.itemReceived", ...item, accepted: 44, ...shortfall, lot },
  ],
};
