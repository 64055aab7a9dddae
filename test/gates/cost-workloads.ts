/** The workloads of the cost record. Each function prepares the ledger, and returns the part that is measured. */
import { op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { Amount, addNanos, DAY, Duration, must } from "@touchmark/core";
import { idIn, quantity } from "../../packages/state/test/modules/certification/world.ts";
import { digestOf, keyOf, signerOf } from "../../packages/state/test/support/parties.ts";
import type { CountedNetwork, Submission } from "./costs/counted-network.ts";
import { clock } from "./costs/counted-validator.ts";

type Workload = () => Promise<unknown>;

const PAYERS = ["Ada", "Ben", "Cy", "Ivo", "Max", "Mia", "Moe", "Otto", "Std", "Sue"];
/** A design's claim must be more than a second old. */
const CLAIM_AGE_MS = 1_000;
const [NOTHING, FEE, PRICE, FUNDS] = [Amount.of(0), Amount.of(500), Amount.of(5_000), Amount.of(1_000_000)];
const currency = "EUR";
const digest = digestOf("document");

const tomorrow = () => addNanos(clock.now(), DAY);

export async function fund(network: CountedNetwork): Promise<void> {
  const amount = Amount.of(FUNDS * PAYERS.length);
  await network.submit(["Att", op("currency.attest", { currency, amount, until: tomorrow(), digest })]);
  const mints = PAYERS.map((it) => op("currency.mint", { currency, to: network.idOf(it), amount: FUNDS }));
  await network.submit(["Iss", ...mints]);
}

export function transfers(network: CountedNetwork, length: number): Workload {
  const payer = (at: number) => must(PAYERS[at % PAYERS.length], "a payer");
  const all = Array.from(
    { length },
    (_, at): Submission => [
      payer(at),
      op("pay.transfer", { to: network.idOf(payer(at + 1)), currency, amount: Amount.of(at + 1) }),
    ],
  );
  return () => network.submit(...all);
}

async function registerDesign(network: CountedNetwork) {
  const [payee, content] = [network.idOf("Ada"), { contentDigest: digest, salt: digestOf("salt") }];
  const claim = new ProofBuilder(network.chainId).claim(payee, content);
  await network.submit(["Ada", op("design.claim", { claim })]);
  await network.advance(CLAIM_AGE_MS);
  const registration = op("design.register", {
    ...content,
    ...{ mediaType: "model/stl", metaDigest: digest, processDigest: undefined, requiredSteps: ["print"] },
    ...{ policy: "open", termsCode: "std", termsDigest: digest, authors: [{ payee, bps: 10_000 }] },
    ...{ parents: [], remix: "none", remixBps: 0, remixFloor: NOTHING },
    ...{ currency, price: FEE, characteristics: [] },
  });
  return idIn(await network.submit(["Ada", registration]), "design.registered", "vers", "version");
}

async function registerPrinter(network: CountedNetwork) {
  const proof = new ProofBuilder(network.chainId).machineKey(signerOf("printer"), network.idOf("Mia"));
  const registration = op("machine.register", {
    ...{ type: "fabricator", model: "Printer", serial: "P-1", site: "", region: "", tags: [] },
    ...{ key: keyOf("printer"), proof, parent: undefined },
  });
  return idIn(await network.submit(["Mia", registration]), "machine.registered", "mach", "machine");
}

export async function manufacturingOrder(network: CountedNetwork): Promise<Workload> {
  const [version, machine, dueAt] = [
    await registerDesign(network),
    await registerPrinter(network),
    tomorrow(),
  ];
  const placement = op("order.place", {
    ...{ maker: network.idOf("Mia"), kit: undefined, unitPrice: PRICE, acceptBy: dueAt, dueAt },
    agreement: {
      ...{ version, currency, quantity: 1, configDigest: undefined },
      ...{ inspector: undefined, inspectionFee: NOTHING, carrier: undefined },
      ...{ lateMax: DAY, lateBpsPerDay: 0, lateCapBps: 0, window: Duration.of(7n * DAY) },
      ...{ requiresSeal: false, requiresInspection: false },
      ...{ lotStandards: [], unitStandards: [], activation: "maker", bond: FEE },
      ...{ arbiter: network.idOf("Arb"), arbiterFee: FEE },
      ...{ termsDigest: digest, jurisdiction: "DE", market: "EU" },
    },
  });
  return async () => {
    const order = idIn(await network.submit(["Cy", placement]), "order.placed", "ordr", "order");
    await network.submit(["Mia", op("order.accept", { order, licence: undefined })]);
    const plan = { machine, lots: [], quantity: 1, settingsDigest: digest, dueBy: dueAt };
    const opened = await network.submit([
      "Mia",
      op("job.open", { purpose: { kind: "order", order }, ...plan }),
    ]);
    const job = idIn(opened, "job.opened", "job", "job");
    await network.submit(["printer", op("job.start", { job, content: digest })]);
    const report = { paramsDigest: digest, telemetryRoot: digest, from: clock.now(), to: clock.now() };
    await network.submit(["printer", op("job.step", { job, step: "print", ...report })]);
    const units = [{ serial: "B-1", fingerprints: [], bestBefore: undefined }];
    const made = await network.submit(["printer", op("job.produce", { job, units, scrap: 0, consumed: [] })]);
    const unit = idIn(made, "unit.made", "unit", "unit");
    await network.submit(["Mia", op("job.close", { job })]);
    await network.submit(["Mia", op("order.ship", { order })]);
    await network.submit(["Cy", op("unit.accept", { unit, what: "custody", price: undefined })]);
    await network.submit(["Cy", op("order.confirm", { order })]);
  };
}

export async function shipment(network: CountedNetwork): Promise<Workload> {
  const parts = [{ number: "R100K", revision: "", name: "", unit: "pcs" }] as const;
  const registered = await network.submit(["Sue", op("part.register", { parts, currency })]);
  const version = idIn(registered, "part.registered", "vers", "version");
  const rows = [
    {
      ...{ version, quantity: quantity(1_000), number: "A077", isQuarantined: false },
      ...{ bestBefore: undefined, pieces: undefined, licence: undefined, maxPerUnit: undefined },
      ...{ reference: undefined, supplier: undefined, producedAt: undefined },
    },
  ];
  const lot = idIn(await network.submit(["Sue", op("lot.import", { rows })]), "batch.made", "lot", "lot");
  const [ordered, price] = [quantity(100), { amount: FEE, per: 1 }];
  const creation = op("purchase.create", {
    ...{ reference: "PO-1", supplier: network.idOf("Sue"), outsideSupplier: undefined, currency },
    ...{ payment: { kind: "receipt" }, hiddenPrices: undefined },
    lines: [{ version, quantity: ordered, dueAt: tomorrow(), price, received: quantity(0) }],
  });
  const purchase = idIn(await network.submit(["Cy", creation]), "purchase.created", "pord", "purchase");
  await network.submit(["Sue", op("purchase.confirm", { purchase })]);
  const despatch = op("shipment.despatch", {
    ...{ reference: "DN-1", receiver: network.idOf("Cy"), order: purchase, until: tomorrow() },
    ...{ packingList: undefined, ssccs: [], logger: undefined },
    items: [{ kind: "lot", lot, quantity: ordered, positions: undefined, line: 0 }],
  });
  return async () => {
    const id = idIn(await network.submit(["Sue", despatch]), "shipment.despatched", "ship", "shipment");
    await network.submit(["Cy", op("shipment.receive", { shipment: id, differences: [] })]);
  };
}
