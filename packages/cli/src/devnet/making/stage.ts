import { join } from "node:path";
import {
  type Api,
  type BlocksAnswer,
  type Digest,
  type Height,
  type Id,
  idFromText,
  isRejection,
  Nanos,
  newKey,
  type Op,
  portableHasher,
  type Signer,
  Statements,
  Submitter,
  signerOf,
  type TransactionAnswer,
  TransactionBuilder,
  type Txid,
  toId,
} from "@touchmark/client";
import { readKeyFile } from "@touchmark/client/native";
import { CliError } from "../../cli-error.ts";
import { EXIT } from "../../exit-codes.ts";
import type { Output } from "../../output.ts";
import type { Devnet, Person } from "../devnet-home.ts";

const NANOS_IN_A_MILLISECOND = 1_000_000n;
const DAY_MS = 86_400_000;

/** What a transaction brought about. */
export interface Done {
  readonly txid: Txid;
  readonly height: Height;
  readonly events: TransactionAnswer["events"];
}

export interface StageParts {
  readonly devnet: Devnet;
  readonly apis: readonly Api[];
  readonly out: Output;
  readonly signal: AbortSignal;
}

type IdKind = Parameters<typeof toId>[0];

/** N-99: where the story is played: people and their machines sign, each through the next node, and see what came of it. */
export class Stage {
  readonly chainId: string;
  readonly statements: Statements;
  readonly out: Output;
  readonly apis: readonly Api[];
  /** All that was done, in order. */
  readonly done: Done[] = [];
  private readonly parts: StageParts;
  private readonly signers = new Map<string, Signer>();
  private readonly accounts = new Map<string, Id<"acct">>();
  /** How long the slowest transaction took: a slow machine plays a slower story. */
  actMs = 0;
  private turn = 0;

  constructor(parts: StageParts) {
    this.parts = parts;
    this.out = parts.out;
    this.apis = parts.apis;
    this.chainId = parts.devnet.chainId;
    this.statements = new Statements(this.chainId);
  }

  get directory(): string {
    return this.parts.devnet.directory;
  }

  account(name: string): Id<"acct"> {
    const known = this.accounts.get(name) ?? idFromText("acct", this.parts.devnet.accounts[name] ?? "");
    if (isRejection(known)) throw new Error(`${name} has no account`);
    return known;
  }

  /** A key that is new to the chain: of a person who comes live, or of a machine. */
  newSigner(name: string, account?: Id<"acct">, secret = newKey()): Signer {
    const signer = signerOf(secret);
    this.signers.set(name, signer);
    if (account !== undefined) this.accounts.set(name, account);
    return signer;
  }

  join(name: string, account: Id<"acct">): void {
    this.accounts.set(name, account);
  }

  /** All of it, final, or the story is over. */
  async act(name: Person | string, ...ops: readonly Op[]): Promise<Done> {
    const { apis, signal } = this.parts;
    const at = this.turn++ % apis.length;
    const nodes = [...apis.slice(at), ...apis.slice(0, at)];
    const signer = await this.signerOf(name);
    const transaction = new TransactionBuilder({ chainId: this.chainId, signer }).build(...ops);
    const begin = performance.now();
    const outcome = await new Submitter({ apis: nodes }).submit(transaction, { signal });
    if (outcome.kind !== "ok") {
      const code = outcome.kind === "refused" ? outcome.problem.code : (outcome.code ?? outcome.kind);
      const what = `${name}: ${ops.map((it) => it.kind).join(", ")}: ${code}`;
      throw new CliError("STORY_REFUSED", EXIT.refused, what, "the network's logs say more");
    }
    this.actMs = Math.max(this.actMs, performance.now() - begin);
    const [api] = nodes;
    if (api === undefined) throw new Error("a network without nodes");
    const { height, events } = await api.transaction(transaction.txid, { signal });
    if (height === undefined) throw new Error("what is final has a height");
    const done = { txid: transaction.txid, height, events };
    this.done.push(done);
    return done;
  }

  /** The newest that is final: what proofs must be fresher than. */
  async newestBlock(): Promise<BlocksAnswer["items"][number]> {
    const [api] = this.apis;
    const block = (await api?.blocks({ limit: 8, signal: this.parts.signal }))?.items.find(
      (it) => it.isFinal,
    );
    if (block === undefined) throw new Error("a chain with transactions has a final block");
    return block;
  }

  private async signerOf(name: string): Promise<Signer> {
    const known = this.signers.get(name);
    if (known !== undefined) return known;
    const path = join(this.parts.devnet.directory, "keys", `${name}.json`);
    const signer = signerOf(await readKeyFile(path, () => Promise.resolve("")));
    this.signers.set(name, signer);
    return signer;
  }
}

/** The things of this kind that events of this name speak of, in their order. */
export function idsIn<Kind extends IdKind>(
  done: Done,
  kind: Kind,
  event: string,
  field: string,
): readonly Id<Kind>[] {
  const found = done.events.filter((it) => it.kind === event).map((it) => Object.entries(it));
  return found.flatMap((fields) =>
    fields.flatMap(([name, value]) =>
      name === field && value instanceof Uint8Array ? [toId(kind, value)] : [],
    ),
  );
}

export function idIn<Kind extends IdKind>(done: Done, kind: Kind, event: string, field: string): Id<Kind> {
  const [id] = idsIn(done, kind, event, field);
  if (id === undefined) throw new Error(`${event} says no ${field}`);
  return id;
}

/** Of a document that stands elsewhere. */
export function digestOf(text: string): Digest {
  return portableHasher.sha256(new TextEncoder().encode(text));
}

/** So many, as a time that something may take. */
export function days(count: number): Nanos {
  return Nanos.of(BigInt(count * DAY_MS) * NANOS_IN_A_MILLISECOND);
}

export function inDays(count: number): Nanos {
  return inSeconds((count * DAY_MS) / 1_000);
}

export function inSeconds(seconds: number): Nanos {
  return Nanos.of(BigInt(Math.round(Date.now() + seconds * 1_000)) * NANOS_IN_A_MILLISECOND);
}

export function drawn(bytes: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(bytes));
}
