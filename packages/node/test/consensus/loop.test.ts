import {
  type Block,
  DEFAULT_SETTINGS,
  defaultParams,
  type Effect,
  type FinalityCertificate,
  type Input,
  isValidatorIndex,
  isValidatorKey,
  type LaneBatch,
  message,
  ownMessage,
  type PeerKey,
  type ReplicaConfig,
  RULES,
  startingPoint,
  type ValidatorKey,
  type WalEntry,
  type WalRecord,
} from "@touchmark/consensus";
import {
  bytesToHex,
  bytesToKey,
  compareBytes,
  Epoch,
  encode,
  Height,
  must,
  Nanos,
  SECOND,
  Seq,
  SIGNATURE_BYTES,
  toDigest,
  toSecretKey,
  toTxid,
  utf8ToBytes,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { expect, onTestFinished, test, vi } from "vitest";
import { CommitteeRegistry } from "../../src/consensus/committees.ts";
import { ConsensusLoop, type ReplicaFactory } from "../../src/consensus/loop.ts";
import type { ExecutedReport, WitnessesPort } from "../../src/consensus/ports.ts";
import {
  PENDING_MESSAGES_MAX,
  TOTAL_BYTES_MAX,
  VERIFYING_MAX,
} from "../../src/consensus/verification-queue.ts";
import { keyOf, turns, until } from "../p2p/nodes.ts";
import { checkpointOf, recordOf, voteOf } from "../storage/wal/records.ts";
import { FakeMempool, HashExecutor, MemoryWal, metadataOf, processClock } from "./fakes.ts";

const N = 4;
const ROOT = toDigest(new Uint8Array(32).fill(1));
const GENESIS = toDigest(new Uint8Array(32).fill(2));

/** Every submitted transaction, so that validators can fetch the bodies that they miss. */
const submitted = new Map<string, { readonly bytes: Uint8Array; readonly validUntil: Nanos }>();

/** A consensus loop with an in-memory WAL, whose frames go directly to the other validators. */
class TestValidator {
  readonly key: ValidatorKey;
  readonly config: ReplicaConfig;
  readonly executor: HashExecutor;
  readonly mempool = new FakeMempool();
  readonly blocks = new Map<number, string>();
  readonly halts: string[] = [];
  readonly rejections: string[] = [];
  readonly certified: number[] = [];
  readonly faults: string[] = [];
  readonly verifyMessage = vi.fn((): Promise<string | undefined> => Promise.resolve(undefined));
  readonly onDecoded = vi.fn();
  others: readonly TestValidator[] = [];
  readonly peerTimes: Nanos[] = [];
  final = 0;
  clock = processClock;
  missedChange: FinalityCertificate | undefined;
  witnesses: WitnessesPort | undefined;
  wal = new MemoryWal();
  loop: ConsensusLoop;
  private refs = 0;

  constructor(key: ValidatorKey, config: ReplicaConfig) {
    this.key = key;
    this.config = config;
    this.executor = new HashExecutor(config.genesis.validators, ROOT);
    this.loop = this.createLoop();
  }

  createLoop(createReplica?: ReplicaFactory): ConsensusLoop {
    const loop = new ConsensusLoop(this.config, this.key, {
      createReplica,
      missedChange: (epoch) => (epoch === this.missedChange?.epoch ? this.missedChange : undefined),
      isMember: (key) => this.config.genesis.validators.some((it) => compareBytes(it, key) === 0),
      witnesses: () => this.witnesses,
      clock: this.clock,
      wal: this.wal,
      executor: this.executor,
      mempool: this.mempool,
      peers: { send: (to, bytes) => this.send(to, bytes) },
      verifier: nativeVerifier,
      verifierPool: { verifyMessage: this.verifyMessage },
      listener: {
        event: () => undefined,
        observed: this.onDecoded,
        pong: (_, { time }) => this.peerTimes.push(time),
        sighted: () => undefined,
        certified: ({ epoch }) => this.certified.push(epoch),
        delivered: ({ height, blockHash }) => this.blocks.set(height, bytesToHex(blockHash)),
        executed: () => undefined,
        final: (height) => {
          this.final = Math.max(this.final, height);
        },
        rejected: (_from, code) => this.rejections.push(code),
        fault: (_from, fault) => this.faults.push(fault),
        evidence: () => undefined,
        signerFailed: (error) => this.halts.push(error.code),
        halted: (diagnosis) => this.halts.push(diagnosis),
      },
    });
    // A loop that kept running would set timers during other test files, and disturb their fake timers.
    onTestFinished(() => loop.stop());

    this.mempool.onFetch = (txids) => {
      for (const txid of txids) {
        const known = submitted.get(bytesToKey(txid));
        if (known !== undefined) this.receiveTransaction(known.bytes, known.validUntil);
      }
    };
    this.executor.onExecuted = (report) => loop.executed(report);
    this.executor.onSpeculated = (result) => loop.step({ kind: "speculated", ...result });
    return loop;
  }

  private send(to: PeerKey, bytes: Uint8Array): void {
    const validator = this.others.find((it) => compareBytes(it.key, to) === 0);
    setImmediate(() => validator?.loop.receive(this.key, bytes));
  }

  start(records: readonly WalRecord[] = []): void {
    this.loop.start({ records, stateHeight: Height.of(this.executor.height), observeOnly: false });
  }

  /** Loses the records that are not durable, and keeps the executed state. */
  crash(): readonly WalRecord[] {
    this.loop.stop();
    this.wal.crash();
    const records = [...this.wal.durable];
    this.wal = new MemoryWal(records);
    this.loop = this.createLoop();
    return records;
  }

  receiveTransaction(bytes: Uint8Array, validUntil: Nanos): void {
    const metadata = metadataOf(bytes, validUntil);
    submitted.set(bytesToKey(metadata.txid), { bytes, validUntil });
    this.mempool.stored.set(bytesToKey(metadata.txid), bytes);
    const ref = this.refs++;
    this.loop.step({ kind: "arrived", refs: [ref] });
    this.loop.step({ kind: "checked", bodies: [{ ref, transaction: metadata }] });
  }
}

let validators: readonly TestValidator[] = [];

function createValidators(params = defaultParams(N)): readonly TestValidator[] {
  const signers = Array.from({ length: N }, (_, i) =>
    nativeSigner(toSecretKey("ed25519", new Uint8Array(32).fill(i + 1))),
  );
  const keys = signers
    .map((it) => it.publicKey)
    .filter(isValidatorKey)
    .sort(compareBytes);
  const genesis = {
    digest: GENESIS,
    time: Nanos.of(processClock.now() - SECOND),
    stateRoot: ROOT,
    validators: keys,
  };
  const chain = { chainId: "loop-test", hasher: nativeHasher };
  const created = keys.map((key) => {
    const signer = must(
      signers.find((it) => compareBytes(it.publicKey, key) === 0),
      "signer",
    );
    return new TestValidator(key, { chain, params, genesis, signer });
  });
  for (const validator of created) validator.others = created.filter((it) => it !== validator);
  return created;
}

function submit(count: number, name: string): void {
  for (let i = 0; i < count; i++) {
    const bytes = utf8ToBytes(`${name} ${i}`);
    const validUntil = Nanos.of(processClock.now() + 60n * SECOND);
    for (const validator of validators) validator.receiveTransaction(bytes, validUntil);
  }
}

test("N-1 four loops on a real clock deliver the same blocks, reach the same state and finalise it", async () => {
  validators = createValidators();
  for (const validator of validators) validator.start();
  submit(50, "t");
  const executed = () => Math.min(...validators.map((it) => it.executor.height));
  await until(
    () => executed() > 0 && validators.every((it) => it.mempool.released.size >= 0 && it.final > 0),
  );
  submit(50, "u");
  const before = executed();
  await until(() => executed() > before && new Set(validators.map((it) => it.executor.height)).size === 1);
  const height = executed();
  const [first] = validators;
  for (const validator of validators) {
    expect(validator.halts).toEqual([]);
    expect(validator.rejections).toEqual([]);
    expect(bytesToHex(must(validator.executor.roots[height], "root"))).toBe(
      bytesToHex(must(first?.executor.roots[height], "root")),
    );
    for (const [at, hash] of validator.blocks) expect(hash).toBe(first?.blocks.get(at) ?? hash);
  }
});

test("N-1, P-7 a crashed loop recovers from its WAL while the others keep running", async () => {
  validators = createValidators();
  for (const validator of validators) validator.start();
  submit(20, "a");
  await until(() => validators.every((it) => it.final > 0));
  const last = must(validators[N - 1], "the last validator");
  const records = last.crash();
  expect(records.length).toBeGreaterThan(0);
  const before = Math.max(...validators.map((it) => it.final));
  submit(20, "b");
  await until(() => validators.slice(0, N - 1).every((it) => it.final > before));
  last.start(records);
  submit(20, "c");
  const height = Math.max(...validators.map((it) => it.final));
  await until(() => last.final > height && last.executor.height > height);
  expect(last.halts).toEqual([]);
  const common = Math.min(...validators.map((it) => it.executor.height));
  const roots = new Set(validators.map((it) => bytesToHex(must(it.executor.roots[common], "root"))));
  expect(roots.size).toBe(1);
});

/** Restarts a validator that has executed a block. Its clock stands still, so no timer expires. */
async function restartAtFixedTime() {
  validators = createValidators();
  for (const validator of validators) validator.start();
  submit(1, "before the restart");
  await until(() => validators.every((it) => it.final > 0));
  for (const validator of validators) validator.loop.stop();

  const restarted = must(validators[0], "a validator");
  const clock = { time: processClock.now(), now: () => clock.time };
  restarted.clock = clock;
  restarted.others = [];
  // The frames and results that are still in flight must reach the old loop.
  await turns(10);
  return { restarted, clock, records: restarted.crash(), peer: must(validators[1], "a peer").key };
}

function forgedPrepare(): Uint8Array {
  const record = voteOf(1_000);
  if (record.kind !== "sent") throw new Error("expected a vote");
  return encode(message, record.message);
}

test("N-622 a vote that arrives before the replica starts is verified once, after the replay", async () => {
  const { restarted, records, peer } = await restartAtFixedTime();

  restarted.loop.receive(peer, forgedPrepare());
  restarted.start(records);
  expect(restarted.rejections).toEqual([]);

  await until(() => restarted.rejections.length > 0);
  expect(restarted.rejections).toHaveLength(1);
  expect(restarted.faults).toEqual(["SIGNATURE"]);
});

test("N-622 an early message is discarded if it is 2 s old at the end of the replay", async () => {
  const { restarted, clock, records, peer } = await restartAtFixedTime();

  restarted.loop.receive(peer, forgedPrepare());
  clock.time = Nanos.of(clock.time + 2n * SECOND);
  restarted.loop.receive(peer, forgedPrepare());
  restarted.start(records);

  await until(() => restarted.rejections.length > 0);
  expect(restarted.rejections).toHaveLength(1);
});

test("N-622 attack: an early message of a follower is not kept", async () => {
  const { restarted, records, peer } = await restartAtFixedTime();

  restarted.loop.receive(keyOf(99), forgedPrepare());
  restarted.loop.receive(peer, forgedPrepare());
  restarted.start(records);

  await until(() => restarted.rejections.length > 0);
  expect(restarted.rejections).toHaveLength(1);
});

test("N-538 a loop knows the highest height whose result it has signed, also after a restart", () => {
  const validator = must(createValidators()[0], "a validator");
  const record = checkpointOf(1);
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const { signers, ...body } = record.checkpoint.finality;
  const signed = (height: number): WalEntry => ({
    kind: "sent",
    message: { kind: "final", ...body, height: Height.of(height), ...must(signers[0], "a signer") },
  });
  const steps: Effect[][] = [[], [7, 6].map((it) => ({ kind: "persist", record: signed(it) }))];
  validator.loop = validator.createLoop(() => ({ step: () => steps.shift() ?? [] }));

  expect(validator.loop.lastSignedHeight).toBeUndefined();

  validator.start([signed(5), voteOf(9)]);
  expect(validator.loop.lastSignedHeight).toBe(5);

  validator.loop.step({ kind: "arrived", refs: [] });
  expect(validator.loop.lastSignedHeight).toBe(7);
});

test("N-384 a checkpoint stores the bodies that it retains again, and no others", () => {
  const validator = must(createValidators()[0], "a validator");
  const [ordered, pending, record] = [recordOf(1), recordOf(2), checkpointOf(3)];
  if (ordered.kind !== "body" || pending.kind !== "body" || record.kind !== "checkpoint")
    throw new Error("expected two bodies and a checkpoint");
  validator.mempool.stored.set(bytesToKey(ordered.transaction.txid), utf8ToBytes("ordered"));
  validator.mempool.stored.set(bytesToKey(pending.transaction.txid), utf8ToBytes("pending"));
  const checkpoint = { ...record.checkpoint, retained: [voteOf(4), pending] };
  validator.loop = validator.createLoop(() => ({
    step: () => [{ kind: "persist", record: { kind: "checkpoint", checkpoint } }],
  }));
  validator.start();
  expect(validator.wal.bodies).toEqual([utf8ToBytes("pending")]);
});

test.each([
  ["that the replica has prepared", true, false, true],
  ["that the replica has not prepared", false, false, false],
  ["whose PREPARE is not durable yet", true, true, false],
])(
  "N-1 a block %s waits for a further write only if its data may not be durable",
  async (_, isPrepared, isVotePending, isAtOnce) => {
    const validator = must(createValidators()[0], "a validator");
    const vote = voteOf(1);
    if (vote.kind !== "sent" || vote.message.kind !== "prepare") throw new Error("expected a PREPARE");
    const { epoch, height, digest } = vote.message;
    const horizon = Nanos.of(1n);
    const block: Block = {
      ...{ epoch, height, digest: isPrepared ? digest : ROOT, parentBlockHash: GENESIS, blockHash: ROOT },
      ...{ cut: { height, parent: GENESIS, horizon, tips: [] }, horizon, timersUntil: horizon },
      ...{ transactions: [], isCheckpoint: false, keyChanges: undefined },
    };
    const preparedCut = isPrepared ? block.cut : { ...block.cut, horizon: Nanos.of(2n) };
    const steps: Effect[][] = [
      [
        { kind: "persist", record: { kind: "cut", epoch, cut: preparedCut } },
        { kind: "persist", record: vote },
        { kind: "send", to: validator.key, message: vote.message },
      ],
      [{ kind: "deliver", block }],
    ];
    validator.loop = validator.createLoop(() => ({ step: () => steps.shift() ?? [] }));
    validator.start();
    if (!isVotePending) await until(() => validator.wal.durable.length > 0);
    validator.loop.step({ kind: "tick" });
    expect(validator.blocks.has(1)).toBe(isAtOnce);
    await until(() => validator.blocks.has(1));
    // N-396: the WAL needs the delivered cut, even if it has another cut of that height.
    const cuts = validator.wal.durable.flatMap((it) => (it.kind === "cut" ? [it.cut] : []));
    expect(cuts).toEqual(isPrepared ? [block.cut] : [preparedCut, block.cut]);
  },
);

test.each([true, false])(
  "N-1 a height is announced as final at once only if its certificate is durable (%s)",
  async (isDurable) => {
    const validator = must(createValidators()[0], "a validator");
    const record = checkpointOf(1, 0, 0);
    if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
    const { finality } = record.checkpoint;
    const steps: Effect[][] = [
      [{ kind: "persist", record: { kind: "finality", finality } }],
      [{ kind: "final", height: finality.height, finality }],
    ];
    validator.loop = validator.createLoop(() => ({ step: () => steps.shift() ?? [] }));
    validator.start();
    if (isDurable) await until(() => validator.wal.durable.length > 0);
    validator.loop.step({ kind: "tick" });
    expect(validator.final).toBe(isDurable ? 1 : 0);
    await until(() => validator.final === 1);
    expect(validator.wal.durable).toEqual([{ kind: "finality", finality }]);
  },
);

function checkpointWith(height: number, retained: readonly WalEntry[]): WalRecord {
  const record = checkpointOf(height, 0, 0);
  return record.kind === "checkpoint"
    ? { ...record, checkpoint: { ...record.checkpoint, retained } }
    : record;
}

test("S-2 a restart omits the records of missing bodies, also those that a checkpoint retains", () => {
  const validator = must(createValidators()[0], "a validator");
  const [missing, stored] = [recordOf(1), recordOf(2)];
  if (missing.kind !== "body") throw new Error("expected a body");
  vi.spyOn(validator.mempool, "restore").mockReturnValue(new Set([bytesToKey(missing.transaction.txid)]));
  let replayed: readonly WalEntry[] = [];
  validator.loop = validator.createLoop(() => ({
    step(input) {
      if (input.kind === "start") replayed = startingPoint(input.recovered).records;
      return [];
    },
  }));
  validator.start([checkpointWith(0, [missing, stored]), missing]);
  expect(replayed).toEqual([stored]);
});

test("P-7 a state that is older than the whole WAL does not hide the votes that its first checkpoint retains", () => {
  const [vote, later] = [voteOf(4), voteOf(5)];
  const records = [checkpointWith(3, [vote]), later, checkpointWith(4, [later])];
  const start = startingPoint({ records, stateHeight: Height.of(2) });
  expect(start.checkpoint).toBeUndefined();
  expect(start.records.filter((it) => it.kind === "sent")).toEqual([vote, later]);
});

test("N-384 a loop that stops during a flush does not truncate the WAL, which may be closed by then", async () => {
  const validator = must(createValidators()[0], "a validator");
  const truncate = vi.spyOn(validator.wal, "truncateBefore");
  const flush = Promise.withResolvers<() => void>();
  vi.spyOn(validator.executor, "whenDurable").mockImplementation(flush.resolve);
  validator.loop = validator.createLoop(() => ({
    step: () => [{ kind: "persist", record: checkpointWith(0, []) }],
  }));
  validator.start();
  const onFlushed = await flush.promise;
  validator.loop.stop();
  onFlushed();
  expect(truncate).not.toHaveBeenCalled();
});

test("N-396 the WAL has the cut of every final height, also of those that were fetched from peers", async () => {
  validators = createValidators();
  const late = must(validators[N - 1], "the last validator");
  const others = validators.slice(0, N - 1);
  for (const validator of others) validator.start();
  submit(5, "early");
  await until(() => others.every((it) => it.final > 0));
  late.start();
  await until(() => late.final > 0);
  for (const { wal } of validators)
    expect(wal.durable.some((it) => it.kind === "cut" && it.cut.height === 1)).toBe(true);
});

test("N-2, M-2 a frame that does not decode is rejected and penalised before it reaches the replica", () => {
  validators = createValidators();
  const [validator, other] = validators;
  validator?.start();
  if (validator === undefined || other === undefined) throw new Error("expected two validators");
  validator.loop.receive(other.key, utf8ToBytes("hello"));
  expect(validator.rejections.length).toBe(1);
  expect(validator.faults).toEqual(["MALFORMED"]);
});

test("N-56 a message of an unknown kind is rejected without penalising the sender", () => {
  validators = createValidators();
  const [validator, other] = validators;
  validator?.start();
  if (validator === undefined || other === undefined) throw new Error("expected two validators");
  // MessagePack: an array of the kind number and one field.
  validator.loop.receive(other.key, Uint8Array.of(0x92, 0x7f, 0x01));
  expect(validator.rejections).toEqual(["CODEC_UNKNOWN_KIND"]);
  expect(validator.faults).toEqual([]);
});

test.each([
  ["are discarded if it is valid", undefined, 1],
  ["are verified if it is invalid", "BAD_SIGNATURE", 3],
])("N-621 copies that arrive during the verification of a block %s", async (_, code, expected) => {
  const [validator, record] = [must(createValidators()[0], "a validator"), checkpointOf(1)];
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const { finality } = record.checkpoint;
  const tips = [{ seq: Seq.of(0), digest: ROOT }];
  const cut = { height: finality.height, parent: GENESIS, horizon: Nanos.of(1n), tips, recovery: undefined };
  const bytes = encode(message, { kind: "block", cut, finality, batches: [] });
  validator.loop = validator.createLoop(() => ({ step: () => [] }));
  validator.start();
  validator.verifyMessage.mockResolvedValueOnce(code);
  for (const { key } of validator.others) validator.loop.receive(key, bytes);
  await new Promise(setImmediate);
  expect(validator.verifyMessage).toHaveBeenCalledTimes(expected);
  // The replica may have ignored the block, so a later copy must reach it.
  validator.loop.receive(must(validator.others[0], "a peer").key, bytes);
  await new Promise(setImmediate);
  expect(validator.verifyMessage).toHaveBeenCalledTimes(expected + 1);
});

/** A block of the next epoch, whose invalid signatures do not count against its sender. */
function nextEpochBlock(height: number, batches: readonly LaneBatch[] = []): Uint8Array {
  const record = checkpointOf(height);
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const finality = { ...record.checkpoint.finality, epoch: Epoch.of(1) };
  const tips = [{ seq: Seq.of(0), digest: ROOT }];
  const cut = { height: finality.height, parent: GENESIS, horizon: Nanos.of(1n), tips, recovery: undefined };
  return encode(message, { kind: "block", cut, finality, batches });
}

/** Each batch takes about 45 KB. */
function fullBatches(lane: ValidatorKey, count: number): readonly LaneBatch[] {
  const head = processClock.now();
  const sightings = Array.from({ length: 1_024 }, () => ({ txid: toTxid(ROOT), timestamp: head }));
  const signature = new Uint8Array(SIGNATURE_BYTES);
  const batch = { epoch: Epoch.of(1), lane, seq: Seq.of(1), prev: ROOT, head, sightings, signature };
  return Array.from({ length: count }, () => batch);
}

test.each([
  ["different heights", (i: number) => i + 1],
  ["one height", () => 1],
])("N-623 a flood of blocks for %s is limited, and does not delay another peer's", async (_, heightOf) => {
  const validator = must(createValidators()[0], "a validator");
  const flooder = must(validator.others[0], "a peer").key;
  const other = must(validator.others[1], "a peer").key;
  const result = Promise.withResolvers<string>();
  validator.verifyMessage.mockReturnValue(result.promise);
  validator.start();

  const flood = 3 * PENDING_MESSAGES_MAX;
  for (let i = 0; i < flood; i++) validator.loop.receive(flooder, nextEpochBlock(heightOf(i)));
  const honestBlock = nextEpochBlock(flood + 1);
  validator.loop.receive(other, honestBlock);
  await new Promise(setImmediate);

  const dropped = () => validator.rejections.filter((it) => it === "VERIFIER_BUSY").length;
  expect(dropped()).toBe(flood - PENDING_MESSAGES_MAX);
  expect(validator.verifyMessage.mock.calls.length).toBeLessThanOrEqual(VERIFYING_MAX + 1);
  expect(validator.verifyMessage).toHaveBeenCalledWith(honestBlock, expect.anything(), undefined);

  result.resolve("BAD_SIGNATURE");
  await new Promise(setImmediate);
  const laterBlock = nextEpochBlock(flood + 2);
  validator.loop.receive(flooder, laterBlock);
  await new Promise(setImmediate);

  expect(validator.verifyMessage).toHaveBeenLastCalledWith(laterBlock, expect.anything(), undefined);
  expect(validator.faults).toEqual([]);
});

test("N-623 a large block is verified without its batches while other peers fill the queue", async () => {
  const validator = must(createValidators()[0], "a validator");
  const honest = must(validator.others[0], "a peer").key;
  const batches = fullBatches(honest, 32);
  validator.verifyMessage.mockReturnValue(new Promise(() => undefined));
  validator.start();
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());

  const flood = nextEpochBlock(1, batches);
  const flooders = Math.floor(TOTAL_BYTES_MAX / flood.length);
  for (let i = 0; i < flooders; i++) validator.loop.receive(keyOf(100 + i), flood);
  validator.loop.receive(honest, nextEpochBlock(2, batches));
  await new Promise(setImmediate);

  expect(validator.verifyMessage).toHaveBeenLastCalledWith(nextEpochBlock(2), expect.anything(), undefined);
});

test("N-624 attack: the large messages of three peers leave most of the thread's time, and do not limit a fourth", () => {
  const validator = must(createValidators()[0], "a validator");
  const honest = must(validator.others[0], "a peer").key;
  const flooders = [keyOf(101), keyOf(102), keyOf(103)];
  const large = nextEpochBlock(1, fullBatches(honest, 2));
  validator.start();
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());

  const decodeMs = 1_000;
  const attackMs = 200 * decodeMs;
  const endsAt = performance.now() + attackMs;
  validator.onDecoded.mockImplementation(() => vi.advanceTimersByTime(decodeMs));
  while (performance.now() < endsAt) {
    for (const flooder of flooders) validator.loop.receive(flooder, large);
    vi.advanceTimersByTime(decodeMs / 10);
  }

  const busyMs = validator.onDecoded.mock.calls.length * decodeMs;
  expect(busyMs).toBeLessThan(attackMs / 3);

  validator.onDecoded.mockReset();
  validator.loop.receive(honest, large);
  expect(validator.onDecoded).toHaveBeenCalledExactlyOnceWith(honest, expect.anything());
  expect(validator.faults).toEqual([]);
});

test("M-5 N-2 a verifier thread checks the certificate that replaces a message, instead of that message", async () => {
  const [validator, record, vote] = [must(createValidators()[0], "a validator"), checkpointOf(1), voteOf(1)];
  if (record.kind !== "checkpoint" || vote.kind !== "sent")
    throw new Error("expected a checkpoint and a vote");

  // With four signers or fewer, the loop would verify the certificate inline.
  const signature = new Uint8Array(SIGNATURE_BYTES);
  const signers = [0, 1, 2, 3, 4].filter(isValidatorIndex).map((it) => ({ validator: it, signature }));
  const finality = { ...record.checkpoint.finality, epoch: Epoch.of(0), signers };
  validator.missedChange = finality;
  validator.start();

  validator.loop.receive(must(validator.others[0], "a peer").key, encode(message, vote.message));
  await new Promise(setImmediate);

  const certificate = encode(message, { kind: "finality", finality });
  expect(validator.verifyMessage).toHaveBeenCalledExactlyOnceWith(certificate, expect.anything(), undefined);
});

test("M-5 N-538 a certificate of an ended epoch does not count as proof of a root", async () => {
  const [validator, record] = [must(createValidators()[0], "a validator"), checkpointOf(1)];
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const end = { ...record.checkpoint.finality, epoch: Epoch.of(0), nextValidatorsHash: ROOT };
  const later = { ...end, height: Height.of(2) };

  validator.loop.committees.finalized(end);

  expect(await validator.loop.isValidFinality(later)).toBe(false);
  expect(await validator.loop.isValidFinality({ ...later, epoch: Epoch.of(1) })).toBe(true);
});

test("M-5 a certificate of an ended epoch neither reports a height nor displaces the real block", async () => {
  const [validator, record] = [must(createValidators()[0], "a validator"), checkpointOf(1)];
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const end = { ...record.checkpoint.finality, epoch: Epoch.of(0), nextValidatorsHash: ROOT };
  const steps: Effect[][] = [[{ kind: "final", height: end.height, finality: end }]];
  validator.loop = validator.createLoop(() => ({ step: () => steps.shift() ?? [] }));
  validator.start();
  const [peer, height] = [must(validator.others[0], "a peer").key, Height.of(2)];
  void validator.loop.accept(peer, ownMessage({ kind: "finality", finality: { ...end, height } }));
  const cut = { height, parent: GENESIS, horizon: Nanos.of(1n), tips: [{ seq: Seq.of(0), digest: ROOT }] };
  for (const epoch of [Epoch.of(0), Epoch.of(1)]) {
    const finality = { ...end, epoch, height };
    validator.loop.receive(peer, encode(message, { kind: "block", cut, finality, batches: [] }));
  }
  await new Promise(setImmediate);
  expect(validator.certified).toEqual([1]);
});

test("N-64 a certificate that the witnesses deny neither reaches the replica nor displaces the real block", async () => {
  const [validator, record] = [must(createValidators()[0], "a validator"), checkpointOf(1)];
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  const { finality: real, manifest } = record.checkpoint;
  const forged = { ...real, stateRoot: ROOT };
  const step = vi.fn((_: Input): readonly Effect[] => []);
  validator.witnesses = {
    trusts: () => false,
    confirm: (_from, _epoch, all) =>
      Promise.resolve(all.every((it) => compareBytes(it.stateRoot, ROOT) !== 0)),
  };
  validator.loop = validator.createLoop(() => ({ step }));
  validator.start();
  const peer = must(validator.others[0], "a peer").key;
  const proof = { knownEpoch: real.epoch, changes: [{ finality: forged, validators: [peer] }] };
  await validator.loop.accept(peer, ownMessage({ kind: "finality", finality: forged }));
  await validator.loop.accept(peer, ownMessage({ kind: "setChanges", ...proof }));
  await validator.loop.accept(peer, ownMessage({ kind: "snapshot", ...proof, finality: real, manifest }));
  const tips = [{ seq: Seq.of(0), digest: ROOT }];
  const cut = { height: real.height, parent: GENESIS, horizon: Nanos.of(1n), tips };
  for (const finality of [forged, real])
    validator.loop.receive(peer, encode(message, { kind: "block", cut, finality, batches: [] }));
  await new Promise(setImmediate);
  expect(step.mock.calls.flatMap(([it]) => (it.kind === "message" ? it.message : []))).toMatchObject([
    { kind: "block", finality: { stateRoot: new Uint8Array(real.stateRoot) } },
  ]);
});

test("N-64 retired keys cannot report a height in the epoch after their last one", async () => {
  const [validator, record] = [must(createValidators()[0], "a validator"), checkpointOf(1)];
  if (record.kind !== "checkpoint") throw new Error("expected a checkpoint");
  validator.witnesses = { trusts: (epoch) => epoch > 0, confirm: () => Promise.resolve(true) };
  validator.loop = validator.createLoop(() => ({ step: () => [] }));
  validator.start();
  for (const epoch of [Epoch.of(0), Epoch.of(1)]) {
    const finality = { ...record.checkpoint.finality, epoch };
    await validator.loop.accept(
      must(validator.others[0], "a peer").key,
      ownMessage({ kind: "finality", finality }),
    );
  }
  expect(validator.certified).toEqual([0]);
});

test.each([
  ["current keys can", true],
  ["retired keys cannot", false],
])("N-64, S-7 a quorum of %s move a validator's lane into the future", async (_, isCurrent) => {
  validators = createValidators();
  const victim = must(validators[0], "a validator");
  const [epoch, start] = [Epoch.of(0), processClock.now()];
  const future = Nanos.of(start + 1_000_000n * SECOND);
  let now = start;
  victim.clock = { now: () => now };
  victim.witnesses = { trusts: () => isCurrent, confirm: () => Promise.resolve(false) };
  victim.loop = victim.createLoop();
  victim.start();
  const advanceToNextPing = () => {
    // P-9: longer steps would count as stalls.
    const step = SECOND / 5n;
    for (let elapsed = 0n; elapsed < victim.config.params.pingInterval; elapsed += step) {
      now = Nanos.of(now + step);
      victim.loop.step({ kind: "tick" });
    }
  };
  const signature = new Uint8Array(64);
  // The first pongs confirm the victim's clock.
  for (const time of [start, future]) {
    for (const { key } of victim.others) {
      const validator = must(victim.loop.committees.current.indexOf(key), "an index");
      await victim.loop.accept(
        key,
        ownMessage({ kind: "pong", nonce: now, time, validator, epoch, signature }),
      );
    }
    advanceToNextPing();
  }
  for (const { key } of victim.others) {
    const batch = {
      epoch,
      lane: key,
      seq: Seq.of(1),
      prev: ZERO_DIGEST,
      head: future,
      sightings: [],
      signature,
    };
    await victim.loop.accept(key, ownMessage({ kind: "batch", batch }));
  }
  victim.receiveTransaction(utf8ToBytes("t"), Nanos.of(now + 60n * SECOND));
  advanceToNextPing();
  await new Promise<void>((resolve) => victim.wal.whenDurable(resolve));
  const heads = victim.wal.durable.flatMap((it) =>
    it.kind === "batch" && compareBytes(it.batch.lane, victim.key) === 0 ? it.batch.head : [],
  );
  expect(heads.find((it) => it > now)).toBe(isCurrent ? future : undefined);
  expect(victim.peerTimes.at(-1)).toBe(isCurrent ? future : undefined);
});

test("M-5 a validator that missed a change does not complete a quorum with a faulty key and a retired one", async () => {
  const epochHeights = defaultParams(N).window + 1;
  const all = createValidators({ ...defaultParams(N), epochHeights });
  const [honest, victim] = [must(all[2], "a validator"), must(all[3], "a validator")];
  const certificatesOf = ({ wal }: TestValidator) =>
    wal.durable.flatMap((it) => (it.kind === "finality" ? it.finality : []));
  validators = all.slice(0, 3);
  for (const it of validators) it.start();
  while (honest.final < epochHeights) {
    const { final } = honest;
    submit(1, `real ${final}`);
    await until(() => honest.final > final);
  }
  for (const it of validators) it.loop.stop();
  victim.missedChange = certificatesOf(honest).find((it) => it.height === epochHeights);
  await new Promise(setImmediate);

  validators = [...all.slice(0, 2).map((it) => new TestValidator(it.key, it.config)), victim];
  for (const validator of validators) {
    validator.others = validators.filter((it) => it !== validator);
    validator.start();
  }
  submit(1, "false");
  await until(() => certificatesOf(victim).length > 0);
  expect(victim.blocks).toEqual(new Map());
  // The other validators may still need this certificate, or this validator's votes.
  expect(certificatesOf(victim)).toEqual([victim.missedChange]);
});

function reportOf(keys: readonly ValidatorKey[], changes: Partial<ExecutedReport> = {}): ExecutedReport {
  return {
    epoch: Epoch.of(0),
    height: Height.of(1),
    stateRoot: ROOT,
    validators: keys,
    nextValidators: undefined,
    nextSettings: DEFAULT_SETTINGS,
    nextTimerDue: undefined,
    joiners: [],
    suspends: false,
    suspended: [],
    sendersChanged: false,
    writeMs: 0,
    ...changes,
  };
}

test("N-2 a message that only a wrongly predicted committee accepts never reaches the replica", async () => {
  const validator = must(createValidators()[0], "a validator");
  const keys = validator.config.genesis.validators;
  const step = vi.fn((): readonly Effect[] => []);
  validator.loop = validator.createLoop(() => ({ step }));
  validator.start();
  validator.loop.executed(reportOf(keys));
  const first = Promise.withResolvers<undefined>();
  validator.verifyMessage.mockReturnValueOnce(first.promise).mockResolvedValueOnce("BAD_SIGNATURE");
  validator.loop.receive(must(keys[1], "a peer"), nextEpochBlock(1));
  await new Promise(setImmediate);

  validator.loop.executed(reportOf(keys, { nextValidators: keys.slice(1) }));
  first.resolve(undefined);
  await new Promise(setImmediate);
  expect(validator.rejections).toEqual(["BAD_SIGNATURE"]);
  expect(step).not.toHaveBeenCalledWith(expect.objectContaining({ kind: "message" }));
});

test("Y-1 E-12 a block that is executed after a checkpoint's adoption changes neither its validators nor its election", () => {
  const {
    key,
    config: { genesis },
  } = must(createValidators()[0], "a validator");
  const [epoch, keys, election] = [Epoch.of(1), genesis.validators.slice(1), () => 2];
  const registry = new CommitteeRegistry(key, genesis, { ...RULES, upgrades: [{ version: 2, election }] });
  registry.adopt(epoch, keys, 2);
  registry.update(reportOf(genesis.validators));
  expect(registry.committeeOf(epoch)).toMatchObject({ keys, election });
  registry.update(reportOf(keys, { epoch }));
  expect(registry.current).toMatchObject({ keys, election });
});
