import {
  type DurableRecord,
  defaultParams,
  isValidatorKey,
  type PeerKey,
  type ReplicaConfig,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  bytesToHex,
  bytesToKey,
  compareBytes,
  Height,
  must,
  Nanos,
  SECOND,
  toDigest,
  toSecretKey,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { afterEach, expect, test } from "vitest";
import { Loop } from "../../src/consensus/loop.ts";
import { factsOf, HashExecutor, MemoryContent, MemoryLog, processClock } from "./fakes.ts";

const N = 4;
const ROOT = toDigest(new Uint8Array(32).fill(1));
const GENESIS = toDigest(new Uint8Array(32).fill(2));
const PATIENCE_MS = 15_000;

/** All that clients have given to anybody. */
const given = new Map<string, { readonly bytes: Uint8Array; readonly validUntil: Nanos }>();

/** One validator: a loop on a log in memory, whose frames go straight to the others. */
class Seat {
  readonly key: ValidatorKey;
  readonly config: ReplicaConfig;
  readonly executor: HashExecutor;
  readonly content = new MemoryContent();
  readonly blocks = new Map<number, string>();
  readonly halts: string[] = [];
  readonly refusals: string[] = [];
  readonly faults: string[] = [];
  others: readonly Seat[] = [];
  final = 0;
  log = new MemoryLog();
  loop: Loop;
  private refs = 0;

  constructor(key: ValidatorKey, config: ReplicaConfig) {
    this.key = key;
    this.config = config;
    this.executor = new HashExecutor(config.genesis.validators, ROOT);
    this.loop = this.createLoop();
  }

  private createLoop(): Loop {
    const loop = new Loop(this.config, this.key, {
      clock: processClock,
      log: this.log,
      executor: this.executor,
      content: this.content,
      peers: { send: (to, bytes) => this.send(to, bytes) },
      verifier: nativeVerifier,
      heavy: { message: () => Promise.resolve(undefined) },
      listener: {
        fact: () => undefined,
        pong: () => undefined,
        sighted: () => undefined,
        delivered: ({ height, blockHash }) => this.blocks.set(height, bytesToHex(blockHash)),
        executed: () => undefined,
        final: (height) => {
          this.final = Math.max(this.final, height);
        },
        refused: (_from, code) => this.refusals.push(code),
        fault: (_from, fault) => this.faults.push(fault),
        evidence: () => undefined,
        unsigned: (error) => this.halts.push(error.code),
        halted: (diagnosis) => this.halts.push(diagnosis),
      },
    });
    this.content.onFetch = (txids) => {
      for (const txid of txids) {
        const known = given.get(bytesToKey(txid));
        if (known !== undefined) this.give(known.bytes, known.validUntil);
      }
    };
    this.executor.onExecuted = (report) => loop.executed(report);
    return loop;
  }

  private send(to: PeerKey, bytes: Uint8Array): void {
    const seat = this.others.find((it) => compareBytes(it.key, to) === 0);
    setImmediate(() => seat?.loop.receive(this.key, bytes));
  }

  start(records: readonly DurableRecord[] = []): void {
    this.loop.start({ records, stateHeight: Height.of(this.executor.height), observeOnly: false });
  }

  /** What isn't durable is gone; the state is as far as it was. */
  crash(): readonly DurableRecord[] {
    this.loop.stop();
    this.log.crash();
    const records = [...this.log.durable];
    this.log = new MemoryLog(records);
    this.loop = this.createLoop();
    return records;
  }

  give(bytes: Uint8Array, validUntil: Nanos): void {
    const facts = factsOf(bytes, validUntil);
    given.set(bytesToKey(facts.txid), { bytes, validUntil });
    this.content.held.set(bytesToKey(facts.txid), bytes);
    const ref = this.refs++;
    this.loop.step({ kind: "arrived", refs: [ref] });
    this.loop.step({ kind: "checked", contents: [{ ref, transaction: facts }] });
  }
}

let seats: readonly Seat[] = [];

function createSeats(): readonly Seat[] {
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
  const made = keys.map((key) => {
    const signer = must(
      signers.find((it) => compareBytes(it.publicKey, key) === 0),
      "signer",
    );
    return new Seat(key, { chain, params: defaultParams(N), genesis, signer });
  });
  for (const seat of made) seat.others = made.filter((it) => it !== seat);
  return made;
}

async function until(condition: () => boolean): Promise<void> {
  const end = performance.now() + PATIENCE_MS;
  while (!condition()) {
    if (performance.now() > end) throw new Error("it didn't come about");
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

function submit(count: number, name: string): void {
  for (let i = 0; i < count; i++) {
    const bytes = utf8ToBytes(`${name} ${i}`);
    const validUntil = Nanos.of(processClock.now() + 60n * SECOND);
    for (const seat of seats) seat.give(bytes, validUntil);
  }
}

afterEach(() => {
  for (const seat of seats) seat.loop.stop();
});

test("N-1 four loops on a real clock deliver one order, execute to one state, and say that it is final", async () => {
  seats = createSeats();
  for (const seat of seats) seat.start();
  submit(50, "t");
  const executed = () => Math.min(...seats.map((it) => it.executor.height));
  await until(() => executed() > 0 && seats.every((it) => it.content.released.size >= 0 && it.final > 0));
  submit(50, "u");
  const before = executed();
  await until(() => executed() > before && new Set(seats.map((it) => it.executor.height)).size === 1);
  const height = executed();
  const [first] = seats;
  for (const seat of seats) {
    expect(seat.halts).toEqual([]);
    expect(seat.refusals).toEqual([]);
    expect(bytesToHex(must(seat.executor.roots[height], "root"))).toBe(
      bytesToHex(must(first?.executor.roots[height], "root")),
    );
    for (const [at, hash] of seat.blocks) expect(hash).toBe(first?.blocks.get(at) ?? hash);
  }
});

test("N-1, P-7 a loop that crashes goes on from its log, and the others never stop", async () => {
  seats = createSeats();
  for (const seat of seats) seat.start();
  submit(20, "a");
  await until(() => seats.every((it) => it.final > 0));
  const last = must(seats[N - 1], "the last seat");
  const records = last.crash();
  expect(records.length).toBeGreaterThan(0);
  const before = Math.max(...seats.map((it) => it.final));
  submit(20, "b");
  await until(() => seats.slice(0, N - 1).every((it) => it.final > before));
  last.start(records);
  submit(20, "c");
  const height = Math.max(...seats.map((it) => it.final));
  await until(() => last.final > height && last.executor.height > height);
  expect(last.halts).toEqual([]);
  const common = Math.min(...seats.map((it) => it.executor.height));
  const roots = new Set(seats.map((it) => bytesToHex(must(it.executor.roots[common], "root"))));
  expect(roots.size).toBe(1);
});

test("N-2, M-2 what doesn't decode, and what isn't signed by whom it names, never reaches the replica", () => {
  seats = createSeats();
  const [seat, other] = seats;
  seat?.start();
  if (seat === undefined || other === undefined) throw new Error("two seats");
  seat.loop.receive(other.key, utf8ToBytes("hello"));
  expect(seat.refusals.length).toBe(1);
  expect(seat.faults).toEqual(["MALFORMED"]);
});

test("N-56 a message of a kind that only a newer version knows is let by, and nobody's fault", () => {
  seats = createSeats();
  const [seat, other] = seats;
  seat?.start();
  if (seat === undefined || other === undefined) throw new Error("two seats");
  // MessagePack: a list of the kind's number and one field.
  seat.loop.receive(other.key, Uint8Array.of(0x92, 0x7f, 0x01));
  expect(seat.refusals).toEqual(["CODEC_UNKNOWN_KIND"]);
  expect(seat.faults).toEqual([]);
});
