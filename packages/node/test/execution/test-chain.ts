import {
  type ArchivedBlock,
  type Block,
  type FinalityCertificate,
  isValidatorIndex,
  isValidatorKey,
  type LaneBatch,
  type Sighting,
} from "@touchmark/consensus";
import {
  Amount,
  addNanos,
  bytesToHex,
  DAY,
  type Digest,
  Duration,
  Epoch,
  encode,
  Height,
  type Id,
  must,
  Nanos,
  Prng,
  SECOND,
  Seq,
  type Signer,
  secretKeyFromSeed,
  type Txid,
  toTxid,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import {
  CHAIN_FORMAT,
  CHAIN_PARAMETERS,
  type ChainOp,
  Engine,
  envelopeSchema,
  type GenesisBody,
  genesisEntryDigest,
  genesisSchema,
  keys,
  LEDGER_VERSION,
  type LedgerSecret,
  MemoryStore,
  type Named,
  type Role,
  StateStore,
  signTransaction,
  viewOf,
} from "@touchmark/engine";
import { notesDomain } from "@touchmark/engine/testing";
import { type ChainGenesis, readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ledger as testLedger } from "../test-ledger.ts";

/** A small deterministic ledger, and blocks of signed payments on it. */

/** S-8: the default of `snapshotEvery`. */
const CHECKPOINT_EVERY = 1_000;
export const START = Nanos.of(1_790_000_000_000_000_000n);
/** The accounts that are funded and pay each other. */
const PAYERS = ["Ada", "Ben", "Cy"] as const;
const PARTICIPANTS = {
  Ada: [],
  Ben: [],
  Cy: [],
  Reg: ["registrar"],
  Iss: ["issuer", "sealIssuer"],
  Att: ["attestor", "sealVerifier"],
  Fund: [],
} as const satisfies Readonly<Record<string, readonly Role[]>>;
const OPERATORS = ["Ada", "Ben", "Cy", "Reg"] as const;
const FUNDS = 1_000_000;

const signers = new Map<string, Signer>();

/** L-54: tests skip days with one block. On a chain with this parameter, that is not an outage. */
const NO_OUTAGES = {
  number: CHAIN_PARAMETERS.outageGap.number,
  value: { kind: "duration", value: CHAIN_PARAMETERS.outageGap.max },
} as const;

export function digestOf(text: string): Digest {
  return nativeHasher.sha256(utf8ToBytes(text));
}

export function signerOf(name: string): Signer {
  const known = signers.get(name) ?? nativeSigner(secretKeyFromSeed("ed25519", digestOf(`key of ${name}`)));
  signers.set(name, known);
  return known;
}

export function keyOf(name: string): Uint8Array {
  return signerOf(name).publicKey;
}

/** The name from which the validator's key is derived. */
export function validatorName(index: number): string {
  return `validator of ${must(OPERATORS[index], "a validator's operator")}`;
}

export function genesisOf(changes: Partial<GenesisBody> = {}): Uint8Array {
  const body: GenesisBody = {
    name: "payments",
    time: START,
    participants: Object.entries(PARTICIPANTS).map(([name, roles]) => ({
      key: keyOf(name),
      recoveryKey: undefined,
      legalDigest: digestOf(`register entry of ${name}`),
      name,
      country: "DE",
      roles,
    })),
    validators: OPERATORS.map((name, index) => ({
      key: keyOf(validatorName(index)),
      participant: keyOf(name),
      encryptionKey: undefined,
    })),
    currencies: [{ code: "EUR", decimals: 2, issuer: keyOf("Iss"), attestor: keyOf("Att") }],
    fund: keyOf("Fund"),
    arbiters: [],
    secretDigest: undefined,
    ledgerVersion: LEDGER_VERSION,
    domains: [notesDomain.name],
    ...changes,
    parameters: [...(changes.parameters ?? []), NO_OUTAGES],
  };
  const ports = { hasher: nativeHasher };
  const proofs = [
    ...Object.keys(PARTICIPANTS).map((name, i) => {
      const value = must(body.participants[i], "an entry");
      return signerOf(name).sign(genesisEntryDigest(ports, body.name, { kind: "participant", value }));
    }),
    ...body.validators.map((value, index) =>
      signerOf(validatorName(index)).sign(genesisEntryDigest(ports, body.name, { kind: "validator", value })),
    ),
  ];
  return encode(genesisSchema, { format: CHAIN_FORMAT, body, proofs });
}

export interface FullBlock {
  readonly block: Block;
  readonly bodies: readonly Uint8Array[];
}

/** Builds the transactions and blocks of a chain. */
export class ChainBuilder<Op extends Named = ChainOp> {
  readonly start: ChainGenesis;
  private readonly envelope: ReturnType<typeof envelopeSchema>;
  private readonly ids = new Map<string, Id<"acct">>();
  private last: Pick<Block, "height" | "blockHash" | "timersUntil">;
  private transactionCount = 0;

  constructor(genesis: Uint8Array, secret?: LedgerSecret, ledger = testLedger) {
    this.envelope = envelopeSchema(ledger.registry);
    this.start = readChainGenesis(ledger, genesis, secret && { secret });
    const { digest, time } = this.start.genesis;
    this.last = { height: Height.of(0), blockHash: digest, timersUntil: time };
    const store = new MemoryStore();
    store.write(this.start.writes);
    for (const name of Object.keys(PARTICIPANTS)) {
      const record = must(viewOf(store).get(keys, keyOf(name)), name);
      if (record.kind === "participant") this.ids.set(name, record.id);
    }
  }

  idOf(name: string): Id<"acct"> {
    return must(this.ids.get(name), name);
  }

  /** The time of the next block. */
  get nextTime(): Nanos {
    return addNanos(this.last.timersUntil, SECOND);
  }

  /** Returns a signed transaction. Each call gives a different one. */
  transaction(by: string, ops: readonly (Op | ChainOp)[], now: Nanos): Uint8Array {
    const at = addNanos(now, Duration.of(BigInt(this.transactionCount++ % 1_000)));
    const validUntil = addNanos(at, Duration.of(60n * SECOND));
    const { chainId } = this.start.chain;
    return signTransaction(this.envelope, nativeHasher, signerOf(by), {
      chainId,
      for: undefined,
      at,
      validUntil,
      ops,
    });
  }

  transfer(by: string, to: string, amount: number, now: Nanos): Uint8Array {
    const fields = { currency: "EUR", amount: Amount.of(amount) };
    return this.transaction(by, [{ kind: "pay.transfer", to: this.idOf(to), ...fields }], now);
  }

  /** Two transactions that fund the payers. */
  funding(now: Nanos): readonly Uint8Array[] {
    const until = addNanos(now, Duration.of(30n * DAY));
    const reserve = Amount.of(10 * FUNDS);
    const attest = { kind: "currency.attest", currency: "EUR", amount: reserve, until } as const;
    const mints = PAYERS.map((name) => {
      const amount = Amount.of(FUNDS);
      return { kind: "currency.mint", currency: "EUR", to: this.idOf(name), amount } as const;
    });
    return [
      this.transaction("Att", [{ ...attest, digest: digestOf("report") }], now),
      this.transaction("Iss", mints, now),
    ];
  }

  /** The next block, one second after the previous one. */
  block(bodies: readonly Uint8Array[], changes: Partial<Block> = {}): FullBlock {
    const height = Height.of(this.last.height + 1);
    const time = this.nextTime;
    const digest = digestOf(`cut ${height}`);
    const block: Block = {
      epoch: Epoch.of(0),
      height,
      cut: { height, parent: digest, horizon: time, tips: [] },
      digest,
      parentBlockHash: this.last.blockHash,
      blockHash: digestOf(`block ${height}`),
      horizon: time,
      timersUntil: time,
      transactions: bodies.map((bytes) => {
        return { txid: toTxid(nativeHasher.sha256(bytes)), time, expired: false };
      }),
      isCheckpoint: height % CHECKPOINT_EVERY === 0,
      ...changes,
    };
    this.last = block;
    return { block, bodies };
  }
}

/**
 * A funding block, followed by blocks of random transfers, some of which are refused, and holds that expire.
 */
export function* history(
  genesis: Uint8Array,
  heights: number,
  perBlock = 8,
  ledger = testLedger,
): Iterable<FullBlock> {
  const builder = new ChainBuilder(genesis, undefined, ledger);
  const prng = new Prng(7);
  yield builder.block(builder.funding(builder.nextTime));
  for (let height = 2; height <= heights; height++) {
    const now = builder.nextTime;
    const bodies = Array.from({ length: prng.below(perBlock + 1) }, () => {
      const [by, to] = [prng.pick(PAYERS), prng.pick(PAYERS)];
      if (prng.chance(0.7)) return builder.transfer(by, to, prng.between(1, 5_000_000), now);
      const until = addNanos(now, Duration.of(BigInt(prng.between(1, 5)) * SECOND));
      const parties = { releaser: builder.idOf(by), payee: builder.idOf(to) };
      const amount = Amount.of(prng.between(1, 300));
      return builder.transaction(by, [{ kind: "pay.hold", currency: "EUR", amount, ...parties, until }], now);
    });
    yield builder.block(bodies);
  }
}

/** A certificate with a dummy signature. */
export function finalityOf({ block }: FullBlock, stateRoot: Digest): FinalityCertificate {
  const { epoch, height, digest, blockHash } = block;
  const body = { epoch, height, digest, blockHash, stateRoot };
  const signer = { validator: must([0].find(isValidatorIndex), "an index"), signature: new Uint8Array(64) };
  return {
    ...body,
    validatorsSince: epoch,
    nextValidatorsHash: digest,
    liveHash: undefined,
    signers: [signer],
  };
}

export function txidOf(text: string): Txid {
  return toTxid(digestOf(text));
}

/** A batch of a validator's lane, with a dummy signature. */
export function batchOf(index: number, seq: number, sightings: readonly Sighting[]): LaneBatch {
  const lane = must([keyOf(validatorName(index))].find(isValidatorKey), "a lane");
  const link = { epoch: Epoch.of(0), lane, seq: Seq.of(seq), prev: digestOf("before"), head: START };
  return { ...link, sightings, signature: new Uint8Array(64) };
}

export function archivedOf(
  full: FullBlock,
  batches: readonly LaneBatch[],
  stateRoot = digestOf("root"),
): ArchivedBlock {
  const { block } = full;
  const tips = [{ seq: Seq.of(1), digest: block.digest }];
  return { cut: { ...block.cut, tips }, finality: finalityOf(full, stateRoot), batches };
}

/** The state root after each block, computed on an in-memory store. */
export function rootsInMemory(genesis: Uint8Array, all: readonly FullBlock[]): readonly string[] {
  const { chain, writes } = readChainGenesis(testLedger, genesis);
  const state = StateStore.create(testLedger.catalog, chain, new MemoryStore(), writes);
  const { store: reader, commitment, recentList } = state;
  const engine = new Engine({ ledger: testLedger, chain, reader, commitment, recentList });
  return all.map(({ block, bodies }) => {
    const transactions = block.transactions.map((it, i) => ({
      ...it,
      body: must(bodies[i], "content"),
    }));
    const applied = engine.applyBlock({ ...block, transactions });
    state.write(applied);
    return bytesToHex(applied.stateRoot);
  });
}
