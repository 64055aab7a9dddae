/** Creates the records that the manufacturing workload needs: a design, machines and calibrated instruments. */
import { randomBytes } from "node:crypto";
import {
  type ChipType,
  createdId,
  op,
  type SignedTransaction,
  Submitter,
  systemTimer,
} from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { nativeSigner } from "@touchmark/client/native";
import {
  Amount,
  DAY,
  type Digest,
  Duration,
  type Id,
  type SecretKey,
  secretKeyFromSeed,
  toDigest,
} from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { CliError, EXIT } from "../terminal/errors.ts";
import { quotaAdviceOf } from "./bottleneck.ts";
import { resultOfError } from "./load-run.ts";
import {
  allEnded,
  apisOf,
  builderOf,
  CLEAN_UP_MS,
  fromNow,
  itemAt,
  type Nodes,
  type Party,
} from "./workload.ts";

/** The parts that keys play in the workload, each with the role that it needs. */
export const PART_ROLES = {
  buyer: undefined,
  maker: "maker",
  inspector: undefined,
  carrier: "carrier",
  "seal-issuer": "sealIssuer",
  designer: "designer",
  "standards-body": "standards",
  auditor: "auditor",
} as const;
export type Part = keyof typeof PART_ROLES;

export interface OrderShape {
  readonly units: number;
  /** Telemetry reports per order. */
  readonly telemetry: number;
  readonly seals: ChipType["algorithm"] | "none";
  readonly passportReads: number;
}

export const DEFAULT_ORDER: OrderShape = { units: 2, telemetry: 4, seals: "p256", passportReads: 2 };

export interface ManufacturingOptions {
  readonly nodes: Nodes;
  readonly currency: string;
  readonly parties: Readonly<Record<Part, readonly Party[]>>;
  readonly arbiter: Id<"acct">;
  /** Held from the buyer and from the maker until each order settles. */
  readonly arbiterFee: Amount;
  readonly order: OrderShape;
}

export interface Machine {
  readonly owner: Party;
  readonly id: Id<"mach">;
  readonly key: SecretKey;
}

/** An operation that retires a record of the setup. */
interface Retirement {
  readonly by: Party;
  readonly operation: Op;
}

export interface ManufacturingPlan extends ManufacturingOptions {
  readonly kind: "manufacturing";
  readonly version: Id<"vers">;
  readonly contentDigest: Digest;
  readonly fabricators: readonly Machine[];
  readonly instruments: readonly Machine[];
  readonly retirements: readonly Retirement[];
}

export const CHARACTERISTICS = ["length", "width", "bore"].map((code) => ({
  code,
  nominal: 10_000,
  lower: 9_950,
  upper: 10_050,
  unit: "um",
}));

/** L-9: one machine can use only half of its owner's quota. */
const MACHINES_PER_MAKER = 2;
/** Longer than the longest test. */
const CALIBRATION = Duration.of(8n * DAY);
/** A design's claim must be more than a second old. */
const CLAIM_AGE_MS = 1_200;
const SEED_BYTES = 32;
const NAME_BYTES = 8;

export function randomDigest(): Digest {
  return toDigest(crypto.getRandomValues(new Uint8Array(SEED_BYTES)));
}

/** A serial number or code that no other run or process uses. */
export function randomName(): string {
  return `LOAD-${randomBytes(NAME_BYTES).toHex()}`;
}

/** Sends a transaction of the setup, and throws unless it succeeds. `step` describes it for the error. */
type SubmitStep = (transaction: SignedTransaction, step: string) => Promise<void>;

/**
 * Registers the design, the machines and the instruments in parallel. `retirements` grows as records are
 * created, so it is also valid after a setup that failed halfway.
 */
export class ManufacturingSetup {
  readonly retirements: Retirement[] = [];
  private readonly options: ManufacturingOptions;
  private readonly signal: AbortSignal;
  private readonly submit: SubmitStep;
  private readonly proofs: ProofBuilder;

  constructor(options: ManufacturingOptions, signal: AbortSignal, submit: SubmitStep) {
    this.options = options;
    this.signal = signal;
    this.submit = submit;
    this.proofs = new ProofBuilder(options.nodes.chainId);
  }

  async run(): Promise<ManufacturingPlan> {
    const { options, retirements } = this;
    const [design, fabricators, instruments] = await allEnded([
      this.addDesign(),
      this.addFabricators(),
      this.addInstruments(),
    ]);
    return { kind: "manufacturing", ...options, ...design, fabricators, instruments, retirements };
  }

  private async addDesign(): Promise<Pick<ManufacturingPlan, "version" | "contentDigest">> {
    const designer = this.first("designer");
    const content = { contentDigest: randomDigest(), salt: randomDigest() };
    await this.send(designer, op("design.claim", { claim: this.proofs.claim(designer.id, content) }));
    await systemTimer.sleep(CLAIM_AGE_MS, this.signal);

    const free = Amount.of(0);
    const registration = op("design.register", {
      ...content,
      mediaType: "model/stl",
      metaDigest: randomDigest(),
      processDigest: undefined,
      requiredSteps: [],
      policy: "open",
      termsCode: "CC0-1.0",
      termsDigest: randomDigest(),
      parents: [],
      remix: "none",
      remixBps: 0,
      remixFloor: free,
      currency: this.options.currency,
      price: free,
      characteristics: CHARACTERISTICS,
      authors: [{ payee: designer.id, bps: 10_000 }],
    });

    // The operation creates the design first, and then its version.
    const version = createdId("vers", await this.send(designer, registration), 0, 1);
    this.retirements.push({ by: designer, operation: op("design.retire", { version }) });
    return { version, contentDigest: content.contentDigest };
  }

  private addFabricators(): Promise<readonly Machine[]> {
    const owners = Array.from({ length: MACHINES_PER_MAKER }, () => this.options.parties.maker).flat();
    return allEnded(owners.map((owner) => this.addMachine(owner, "fabricator")));
  }

  private async addInstruments(): Promise<readonly Machine[]> {
    const body = this.first("standards-body");
    const auditor = this.first("auditor");
    const until = fromNow(CALIBRATION);

    const edition = { code: randomName(), version: 1, digest: randomDigest(), auditMaxAge: CALIBRATION };
    const standard = createdId("stnd", await this.send(body, op("standard.publish", edition)));
    this.retirements.push({ by: body, operation: op("standard.withdraw", { standard }) });
    await this.send(
      body,
      op("accreditation.grant", { standard, holder: auditor.id, office: "auditor", until }),
    );

    return await allEnded(
      this.options.parties.inspector.map(async (owner) => {
        const instrument = await this.addMachine(owner, "instrument");
        const calibration = { machine: instrument.id, standard, until, digest: randomDigest() };
        await this.send(auditor, op("machine.calibrate", calibration));
        return instrument;
      }),
    );
  }

  private async addMachine(owner: Party, type: "fabricator" | "instrument"): Promise<Machine> {
    const key = secretKeyFromSeed("ed25519", randomDigest());
    const signer = nativeSigner(key);
    const registration = op("machine.register", {
      type,
      model: "Load test",
      serial: randomName(),
      site: "",
      region: "",
      tags: [],
      key: signer.publicKey,
      proof: this.proofs.machineKey(signer, owner.id),
      parent: undefined,
    });
    const id = createdId("mach", await this.send(owner, registration));
    this.retirements.push({ by: owner, operation: op("machine.retire", { machine: id }) });
    return { owner, key, id };
  }

  private first(part: Part): Party {
    return itemAt(this.options.parties[part], 0);
  }

  private async send(by: Party, operation: Op): Promise<SignedTransaction> {
    const transaction = builderOf(this.options.nodes, by.key).build(operation);
    await this.submit(transaction, `setup ${operation.kind} by ${by.name}`);
    return transaction;
  }
}

export function setupError(step: string, code: string, title: string | undefined): CliError {
  return new CliError(
    code,
    EXIT.refused,
    `${step} failed with ${code}${title === undefined ? "" : `: ${title}`}`,
    quotaAdviceOf(code) ?? 'See "Keys and roles" in docs/guide/load-testing.md for what each key needs.',
  );
}

/** Every call creates new records, so that several tests can run at once with the same keys. */
export async function setUpManufacturing(
  options: ManufacturingOptions,
  signal: AbortSignal,
): Promise<ManufacturingPlan> {
  const submitter = new Submitter({ apis: apisOf(options.nodes, itemAt(options.parties.buyer, 0)) });
  const setup = new ManufacturingSetup(options, signal, async (transaction, step) => {
    const { kind, code = kind.toUpperCase(), title } = await submitter.submit(transaction, { signal });
    if (kind !== "ok") throw setupError(step, code, title);
  });
  try {
    return await setup.run();
  } catch (error) {
    await retireRecords({ ...options, retirements: setup.retirements });
    throw error;
  }
}

/**
 * Retires the records of the setup. Nobody has the machines' keys after the test, and each machine counts
 * against its owner's `openObjectsMax`. Returns how many records remain.
 */
export async function retireRecords({
  nodes,
  parties,
  retirements,
}: Pick<ManufacturingPlan, "nodes" | "parties" | "retirements">): Promise<number> {
  const submitter = new Submitter({ apis: apisOf(nodes, itemAt(parties.buyer, 0)) });
  const results = await Promise.all(
    retirements.map(({ by, operation }) =>
      submitter.submit(builderOf(nodes, by.key).build(operation), { timeoutMs: CLEAN_UP_MS }).then(
        (it) => it.kind,
        (error: unknown) => resultOfError(error).code,
      ),
    ),
  );
  return results.filter((it) => it !== "ok").length;
}
