import { join } from "node:path";
import {
  type Api,
  type Digest,
  Duration,
  type Id,
  type IdKind,
  Nanos,
  newKey,
  type Op,
  ProofBuilder,
  portableHasher,
  type SignedTransaction,
  type Signer,
  Submitter,
  signerOf,
  TransactionBuilder,
  type TransactionResponse,
  toId,
} from "@touchmark/client";
import { readKeyFile } from "@touchmark/client/native";
import { CliError, EXIT } from "../../common/errors.ts";
import { parseId } from "../../common/flags.ts";
import type { Output } from "../../common/output.ts";
import { CURRENCY, type Devnet } from "../devnet-home.ts";

const NANOS_IN_A_MILLISECOND = 1_000_000n;
const DAY_MS = 86_400_000;

/** The events of a successful transaction. */
export type Events = TransactionResponse["events"];

/** Signs and submits transactions for the participants and machines in both demos. */
export class Demo {
  readonly devnet: Devnet;
  readonly apis: readonly Api[];
  readonly out: Output;
  readonly signal: AbortSignal;
  readonly statements: ProofBuilder;
  /** Latency of the slowest transaction so far, used to scale deadlines on a slow host. */
  slowestMs = 0;
  private nextNode = 0;
  private readonly signers = new Map<string, Signer>();

  constructor(devnet: Devnet, apis: readonly Api[], out: Output, signal: AbortSignal) {
    this.devnet = devnet;
    this.apis = apis;
    this.out = out;
    this.signal = signal;
    this.statements = new ProofBuilder(devnet.chainId);
  }

  api(node = 0): Api {
    const api = this.apis[node % this.apis.length];
    if (api === undefined) throw new Error("the devnet has no nodes");
    return api;
  }

  account(name: string): Id<"acct"> {
    return parseId("acct", this.devnet.accounts[name] ?? name);
  }

  /** Adds the key of a new participant or machine. */
  newSigner(name: string, secret = newKey()): Signer {
    const signer = signerOf(secret);
    this.signers.set(name, signer);
    return signer;
  }

  /** The balance that is neither held nor frozen, in cents, as reported by the first node. */
  async balance(name: string): Promise<number> {
    const { items } = await this.api().balances(this.account(name));
    return items.find((it) => it.currency === CURRENCY)?.balance.free ?? 0;
  }

  async sign(name: string, ...ops: readonly Op[]): Promise<SignedTransaction> {
    const path = join(this.devnet.directory, "keys", `${name}.json`);
    const signer = this.signers.get(name) ?? this.newSigner(name, await readKeyFile(path, async () => ""));
    return new TransactionBuilder({ chainId: this.devnet.chainId, signer }).build(...ops);
  }

  /** Submits through the given node and returns the milliseconds to finality. Throws unless it succeeds. */
  async submit(transaction: SignedTransaction, node: number, label: string): Promise<number> {
    const apis = this.apis.map((_, offset) => this.api(node + offset));
    const start = performance.now();
    const outcome = await new Submitter({ apis }).submit(transaction, { signal: this.signal });
    if (outcome.kind === "ok") return performance.now() - start;
    const code = outcome.code ?? outcome.kind;
    const advice = `See the logs in ${join(this.devnet.directory, "logs")}.`;
    throw new CliError("DEMO_FAILED", EXIT.refused, `${label} failed with ${code}`, advice);
  }

  /** Signs the operations as one transaction, submits it through the next node and returns its events. */
  async execute(name: string, ...ops: readonly Op[]): Promise<Events> {
    const node = this.nextNode++;
    const transaction = await this.sign(name, ...ops);
    const ms = await this.submit(transaction, node, `${ops.map((it) => it.kind).join(", ")} by ${name}`);
    this.slowestMs = Math.max(this.slowestMs, ms);
    return (await this.api(node).transaction(transaction.txid, { signal: this.signal })).events;
  }
}

export function mismatchError(message: string): CliError {
  return new CliError(
    "DEMO_MISMATCH",
    EXIT.network,
    message,
    "This is a bug. Please report it, and keep the devnet's directory.",
  );
}

export function formatMoney(cents: number): string {
  return `${(cents / 100).toFixed(2)} ${CURRENCY}`;
}

/** Returns the id in `field` of every event of type `event`, in order. `kind` is the id's prefix. */
export function idsFromEvents<Kind extends IdKind>(
  events: Events,
  kind: Kind,
  event: string,
  field: string,
): readonly Id<Kind>[] {
  const found = events.filter((it) => it.kind === event).map((it) => Object.entries(it));
  return found.flatMap((fields) =>
    fields.flatMap(([name, value]) =>
      name === field && value instanceof Uint8Array ? [toId(kind, value)] : [],
    ),
  );
}

export function idFromEvent<Kind extends IdKind>(
  events: Events,
  kind: Kind,
  event: string,
  field: string,
): Id<Kind> {
  const [id] = idsFromEvents(events, kind, event, field);
  if (id === undefined) throw new Error(`no ${event} event with field ${field}`);
  return id;
}

/** The digest of an imaginary off-chain document. */
export function digestOf(text: string): Digest {
  return portableHasher.sha256(new TextEncoder().encode(text));
}

export function days(count: number): Duration {
  return Duration.of(BigInt(count * DAY_MS) * NANOS_IN_A_MILLISECOND);
}

export function inDays(count: number): Nanos {
  return inSeconds((count * DAY_MS) / 1_000);
}

export function inSeconds(seconds: number): Nanos {
  return Nanos.of(BigInt(Math.round(Date.now() + seconds * 1_000)) * NANOS_IN_A_MILLISECOND);
}

export function randomBytes(bytes: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(bytes));
}
