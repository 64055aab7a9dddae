import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { certificateVerifier } from "@touchmark/client/light";
import {
  addNanos,
  assert,
  compareBytes,
  type Digest,
  Duration,
  Epoch,
  encode,
  Height,
  type Id,
  Nanos,
  type Prng,
  p256SignatureToDer,
  SECOND,
  SIGNATURE_BYTES,
  type Signer,
  toDigest,
  toId,
  toTxid,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import { SharedVerifier, VerifierPool } from "@touchmark/node";
import { median } from "@touchmark/report";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  type BlockInput,
  challengeDigest,
  counterDigest,
  Engine,
  envelopeSchema,
  MemoryStore,
  manufacturingLedger,
  registry,
  seals,
  storeKey,
  TreeCommitment,
  units,
  type Write,
  ZERO_SECRET,
} from "@touchmark/state";
import type { Bench, Context } from "../figure.ts";
import { type BaselineWork, COUNTERS, READY, VALID, verifyShare } from "./baseline-verifier.ts";
import { type Account, CHAIN_ID, drawAccounts, ledgerEntries, unitOf } from "./ledger.ts";
import { drawSigner } from "./signed.ts";

/**
 * A block of chip proofs as the executor runs it: decoding, verifying each chip response, updating the seal
 * and the digital thread, receipts and the state root. It excludes the disk and the senders' signatures,
 * which the mempool verifies. Both the benchmark and its baseline use two threads. The block is small
 * enough that no proof is refused (L-99).
 */
const [PROOFS, PROOFS_TINY] = [1_000, 600];
/** Fewer inputs mean a smoke run. */
const FULL_INPUTS = 1_000;
const START = 1_790_000_000_000_000_000n;
const BLOCK_GAP = 30n * SECOND;

const chain = {
  chainId: CHAIN_ID,
  secret: ZERO_SECRET,
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
  certificates: certificateVerifier({ hasher: nativeHasher, verifier: nativeVerifier }),
};
const envelope = envelopeSchema(registry);

/** A participant with a sealed unit. */
interface SealOwner extends Account {
  readonly seal: Id<"seal">;
  readonly chip: Signer;
}

function entriesOf(owners: SealOwner): readonly Write[] {
  const { id, seal, chip } = owners;
  const unit = toId("unit", id);
  const value = {
    chip: { kind: "counter", algorithm: "p256", key: chip.publicKey },
    uid: seal.slice(0, 7),
    issuer: id,
    unit,
    slot: "lid",
    boundBy: id,
    counter: 0,
    counterHeight: Height.of(0),
    signature: undefined,
    challengeHeight: Height.of(0),
    lastProof: undefined,
    cloneCounter: undefined,
    receivedFor: undefined,
    suspendedBy: undefined,
    status: "ACTIVE",
  } as const;
  return [
    { key: storeKey(seals, seal), value: encode(seals.value, value) },
    { key: storeKey(units, unit), value: encode(units.value, unitOf(owners)) },
  ];
}

function drawOwners(prng: Prng, count: number): readonly SealOwner[] {
  return drawAccounts(prng, count).map((account) => {
    return { ...account, seal: toId("seal", prng.bytes(20)), chip: drawSigner(prng, "p256") };
  });
}

/** A ledger with these seals, whose engine uses one verifier thread. */
class SealedLedger {
  private readonly store = new MemoryStore();
  private readonly engine: Engine;
  private readonly owners: readonly SealOwner[];
  private readonly prng: Prng;
  private lastHash: Digest = ZERO_DIGEST;

  constructor(prng: Prng, owners: readonly SealOwner[], verifier: SharedVerifier) {
    this.prng = prng;
    this.owners = owners;
    const writes = [...owners.flatMap(entriesOf), ...ledgerEntries(owners)];
    writes.sort((a, b) => compareBytes(a.key, b.key));
    this.store.write(writes);
    const commitment = new TreeCommitment(chain);
    commitment.update(writes);
    this.engine = new Engine({
      ledger: manufacturingLedger,
      chain: { ...chain, verifier },
      preverify: (items) => verifier.preverify(items),
      reader: this.store,
      commitment,
      recentList: () => undefined,
      cacheSize: 20 * owners.length,
    });
    this.run([]);
  }

  /** Runs and times a block in which every participant proves its seal. */
  runProofs(): { readonly ms: number; readonly baseline: BaselineWork["items"] } {
    const { height } = this.engine;
    const time = timeOf(height + 1);
    const proofs = this.owners.map((it, i) => this.proofOf(it, addNanos(time, Duration.of(BigInt(i)))));
    const ms = this.run(proofs.map(({ input }) => input));
    return { ms, baseline: proofs.map(({ baseline }) => baseline) };
  }

  private run(transactions: BlockInput["transactions"]): number {
    const height = Height.of(this.engine.height + 1);
    this.lastHash = toDigest(this.prng.bytes(32));
    const block = {
      height,
      epoch: Epoch.of(0),
      blockHash: this.lastHash,
      timersUntil: timeOf(height),
      transactions,
    };
    const startedAt = performance.now();
    const { receipts, writes } = this.engine.applyBlock(block);
    const ms = performance.now() - startedAt;
    this.store.write(writes);
    const accepted = receipts.filter((it) => it.events.some(({ kind }) => kind === "seal.proven"));
    assert(accepted.length === transactions.length, "every proof is accepted");
    return ms;
  }

  private proofOf({ id, key, seal, chip }: SealOwner, at: Nanos) {
    const request = {
      seal,
      height: this.engine.height,
      salt: this.prng.bytes(16),
      purpose: { kind: "check" },
    } as const;
    const challenge = challengeDigest(chain, { ...request, block: this.lastHash, by: id });
    const reading = { counter: this.engine.height, tampered: false };
    const message = counterDigest(chain, challenge, reading);
    const signature = chip.sign(message);
    const response = { kind: "counter", signature, ...reading };
    const body = encode(envelope, {
      chainId: CHAIN_ID,
      sender: key,
      for: undefined,
      at,
      validUntil: addNanos(at, Duration.of(60n * SECOND)),
      ops: [{ kind: "seal.prove", ...request, response }],
      signature: new Uint8Array(SIGNATURE_BYTES),
    });
    const input = { txid: toTxid(nativeHasher.sha256(body)), time: at, body };
    return {
      input,
      baseline: { publicKey: chip.publicKey, message, signature: p256SignatureToDer(signature) },
    };
  }
}

function timeOf(height: number): Nanos {
  return Nanos.of(START + BigInt(height) * BLOCK_GAP);
}

/** Verifies the same signatures with node:crypto on this thread and one other. */
function runBaseline(other: Worker, items: BaselineWork["items"]): number {
  const counters = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * COUNTERS));
  other.postMessage({ items, counters } satisfies BaselineWork);
  Atomics.wait(counters, READY, 0);
  Atomics.store(counters, READY, 2);
  const startedAt = performance.now();
  Atomics.notify(counters, READY);
  verifyShare({ items, counters });
  for (let valid = Atomics.load(counters, VALID); valid < items.length; valid = Atomics.load(counters, VALID))
    Atomics.wait(counters, VALID, valid);
  return performance.now() - startedAt;
}

async function run({ prng, plan, inputs }: Context) {
  const count = inputs < FULL_INPUTS ? PROOFS_TINY : PROOFS;
  const pool = new VerifierPool({
    ledger: nodeLedger,
    chainId: CHAIN_ID,
    threads: 1,
    onFailure: (error) => assert(false, `${error}`),
  });
  const verifier = new SharedVerifier();
  verifier.useVerifiers(pool.executorPorts);
  const other = new Worker(new URL("./baseline-verifier.ts", import.meta.url), { execArgv: [] });
  // Wait for both threads, because a thread cannot start while this one is computing.
  await Promise.all([once(other, "message"), pool.verifyTransactions([ZERO_DIGEST])]);
  const ledger = new SealedLedger(prng, drawOwners(prng, count), verifier);
  const [ours, baselines]: [number[], number[]] = [[], []];
  // The first run is warm-up.
  for (let i = 0; i <= plan.runs; i++) {
    const { ms, baseline } = ledger.runProofs();
    const baselineMs = runBaseline(other, baseline);
    if (i === 0) continue;
    ours.push((count / ms) * 1_000);
    baselines.push((count / baselineMs) * 1_000);
  }
  await Promise.all([pool.close(), other.terminate()]);
  return [{ value: median(ours), baseline: median(baselines) }];
}

export const sealBlockBench: Bench = {
  kinds: [
    {
      bench: "micro.seal.block",
      unit: "verify/s",
      baselineLabel: "node:crypto alone, on two threads",
      target: { of: "ratio", min: 0.5 },
    },
  ],
  run,
};
