/** The steps of one order in the manufacturing workload, from its placement to the reading of its passports. */
import {
  bindSeal,
  createdId,
  op,
  proveSeal,
  provisionSeal,
  type SealChallenge,
  type SealChip,
  type SignedTransaction,
} from "@touchmark/client";
import { NATIVE_CRYPTO, nativeSigner } from "@touchmark/client/native";
import {
  Amount,
  DAY,
  Duration,
  HOUR,
  type Id,
  type SecretKey,
  type SignatureAlgorithm,
  secretKeyFromSeed,
} from "@touchmark/core";
import {
  counterDigest,
  type Op,
  publicJobs,
  publicUnits,
  sealSlots,
  storeKey,
  unitDetails,
} from "@touchmark/state";
import {
  CHARACTERISTICS,
  type Machine,
  type ManufacturingPlan,
  type OrderShape,
  randomDigest,
  randomName,
} from "./manufacturing-setup.ts";
import { fromNow, itemAt, type Party } from "./workload.ts";

export type RecentBlock = Pick<SealChallenge, "height" | "block">;

interface TransactionStep {
  readonly action: string;
  readonly by: { readonly name: string; readonly key: SecretKey };
  /** Called when the step is sent, so that deadlines and challenges are fresh. */
  readonly ops: (recentBlock: () => Promise<RecentBlock>) => readonly Op[] | Promise<readonly Op[]>;
}

interface PassportStep {
  readonly action: "passport";
  readonly unit: Id<"unit">;
  /** The state entries to prove. */
  readonly keys: readonly Uint8Array[];
}

export type Step = TransactionStep | PassportStep;
/** Each step is resumed with the order's latest transaction. */
export type Steps<Result = void> = Generator<Step, Result, SignedTransaction>;

interface OrderParties {
  readonly buyer: Party;
  readonly carrier: Party;
  /** Undefined if the units have no seals. */
  readonly sealIssuer: Party | undefined;
  readonly fabricator: Machine;
  readonly instrument: Machine;
}

const NOTHING = Amount.of(0);
const UNIT_PRICE = Amount.of(1);
const NOW = Duration.of(0n);
/** The only review window that every network allows, whatever its `windowMin` and `windowMax`. */
const REVIEW_WINDOW = Duration.of(7n * DAY);
const UID_BYTES = 12;
const BASIC_STEPS = 12;
const SEAL_STEPS = 3;

export function transactionsPerOrder({ telemetry, seals }: OrderShape): number {
  return BASIC_STEPS + telemetry + (seals === "none" ? 0 : SEAL_STEPS);
}

function step(action: string, by: TransactionStep["by"], ops: TransactionStep["ops"]): TransactionStep {
  return { action, by, ops };
}

/** A counter chip that signs with native code. `SoftwareChip` is portable, and much slower. */
function newChip(algorithm: SignatureAlgorithm): SealChip {
  const signer = nativeSigner(secretKeyFromSeed(algorithm, randomDigest()));
  let counter = 0;
  return {
    uid: randomDigest().slice(0, UID_BYTES),
    chip: { kind: "counter", algorithm, key: signer.publicKey },
    respond(chainId, digest) {
      const reading = { counter: ++counter, tampered: false };
      const signature = signer.sign(
        counterDigest({ chainId, hasher: NATIVE_CRYPTO.hasher }, digest, reading),
      );
      return Promise.resolve({ kind: "counter", signature, ...reading });
    },
  };
}

function placement(plan: ManufacturingPlan, { carrier, fabricator, instrument }: OrderParties): Op {
  const { version, currency, arbiter, arbiterFee } = plan;
  const dueAt = fromNow(HOUR);
  return op("order.place", {
    maker: fabricator.owner.id,
    kit: undefined,
    unitPrice: UNIT_PRICE,
    acceptBy: dueAt,
    dueAt,
    agreement: {
      version,
      currency,
      quantity: plan.order.units,
      configDigest: undefined,
      inspector: instrument.owner.id,
      inspectionFee: NOTHING,
      carrier: carrier.id,
      lateMax: HOUR,
      lateBpsPerDay: 0,
      lateCapBps: 0,
      window: REVIEW_WINDOW,
      requiresSeal: false,
      requiresInspection: false,
      lotStandards: [],
      unitStandards: [],
      activation: "maker",
      bond: arbiterFee,
      arbiter,
      arbiterFee,
      termsDigest: randomDigest(),
      jurisdiction: "",
      market: "",
    },
  });
}

function* production(plan: ManufacturingPlan, order: Id<"ordr">, { id: machine, key, owner }: Machine) {
  const { units: quantity, telemetry } = plan.order;
  const machineKey = { name: `a machine of ${owner.name}`, key };

  const opened: SignedTransaction = yield step("job.open", owner, () => [
    op("job.open", {
      purpose: { kind: "order", order },
      machine,
      lots: [],
      quantity,
      settingsDigest: plan.contentDigest,
      dueBy: fromNow(HOUR),
    }),
  ]);
  const job = createdId("job", opened);
  yield step("job.start", machineKey, () => [op("job.start", { job, content: plan.contentDigest })]);

  for (let report = 1; report <= telemetry; report++) {
    yield step("telemetry", machineKey, () => {
      const digests = { paramsDigest: randomDigest(), telemetryRoot: randomDigest() };
      const at = fromNow(NOW);
      return [op("job.step", { job, step: `step-${report}`, ...digests, from: at, to: at })];
    });
  }

  const units = Array.from({ length: quantity }, () => ({
    serial: randomName(),
    fingerprints: [],
    bestBefore: undefined,
  }));
  const produced: SignedTransaction = yield step("job.produce", machineKey, () => [
    op("job.produce", { job, units, scrap: 0, consumed: [] }),
  ]);
  yield step("job.close", owner, () => [op("job.close", { job })]);
  return { job, units: units.map((_, at) => createdId("unit", produced, 0, at)) };
}

function* sealing(plan: ManufacturingPlan, units: readonly Id<"unit">[], parties: OrderParties): Steps {
  const { sealIssuer, fabricator } = parties;
  const { seals: algorithm } = plan.order;
  if (algorithm === "none" || sealIssuer === undefined) return;

  const { chainId } = plan.nodes;
  const maker = fabricator.owner;
  const items = units.map((unit) => ({ unit, chip: newChip(algorithm) }));
  const provisioned = yield step("seal.provision", sealIssuer, () =>
    Promise.all(items.map(({ chip }) => provisionSeal(chainId, chip, sealIssuer.id))),
  );

  const seals = items.map((it, at) => ({ ...it, seal: createdId("seal", provisioned, at) }));
  yield step("seal.bind", maker, () =>
    Promise.all(seals.map(({ chip, seal, unit }) => bindSeal(chainId, chip, { seal, unit, slot: "main" }))),
  );
  yield step("seal.prove", maker, async (recentBlock) => {
    const challenge = { ...(await recentBlock()), by: maker.id, purpose: { kind: "activate" } } as const;
    return await Promise.all(seals.map(({ chip, seal }) => proveSeal(chainId, chip, { seal, ...challenge })));
  });
}

function* orderSteps(plan: ManufacturingPlan, parties: OrderParties): Steps {
  const { buyer, carrier, fabricator, instrument } = parties;
  const maker = fabricator.owner;

  const placed: SignedTransaction = yield step("order.place", buyer, () => [placement(plan, parties)]);
  const order = createdId("ordr", placed);
  yield step("order.accept", maker, () => [op("order.accept", { order, licence: undefined })]);

  const { job, units } = yield* production(plan, order, fabricator);
  const values = CHARACTERISTICS.map(({ code, nominal }) => ({ code, value: nominal }));
  const inspection = { instrument: instrument.id, values, standard: undefined };
  yield step("job.inspect", instrument.owner, () =>
    units.map((unit) => op("job.inspect", { unit, ...inspection, digest: randomDigest() })),
  );

  yield* sealing(plan, units, parties);
  yield step("order.ship", maker, () => [op("order.ship", { order })]);
  const custody = { what: "custody", price: undefined } as const;
  const acceptAll = () => units.map((unit) => op("unit.accept", { unit, ...custody }));
  yield step("custody", carrier, acceptAll);
  yield step("custody", carrier, () =>
    units.map((unit) => op("unit.offer", { unit, ...custody, to: buyer.id, until: fromNow(HOUR) })),
  );
  yield step("custody", buyer, acceptAll);

  yield step("order.confirm", buyer, () => [op("order.confirm", { order })]);

  for (let read = 0; read < plan.order.passportReads; read++) {
    const unit = itemAt(units, read);
    const keys = [
      storeKey(publicUnits, unit),
      storeKey(unitDetails, unit),
      storeKey(sealSlots, unit),
      storeKey(publicJobs, job),
    ];
    yield { action: "passport", unit, keys };
  }
}

/** Returns the index of one of `count` items. See `chooseIndex` for the dimensions. */
export type Choose = (dimension: 0 | 1 | 2, count: number) => number;

/** The steps of an order between the parties that `choose` selects. */
export function newOrderSteps(plan: ManufacturingPlan, choose: Choose): Steps {
  const { parties, fabricators, instruments } = plan;
  const pick = <T>(dimension: 0 | 1 | 2, items: readonly T[]) =>
    itemAt(items, choose(dimension, items.length));
  const issuers = parties["seal-issuer"];
  return orderSteps(plan, {
    buyer: pick(0, parties.buyer),
    carrier: pick(0, parties.carrier),
    sealIssuer: issuers.length === 0 ? undefined : pick(0, issuers),
    fabricator: pick(2, fabricators),
    instrument: pick(2, instruments),
  });
}
