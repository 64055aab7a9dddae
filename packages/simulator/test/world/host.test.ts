import type { Effect, Input, Message, ReplicaConfig, StateMachine } from "@touchmark/consensus";
import { Epoch, equalBytes, Height, Nanos, View } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { type Fault, quietPlan } from "../../src/plan/plan.ts";
import { PLANTED_FAULTS } from "../../src/planted-faults/planted-faults.ts";
import { Cluster } from "../../src/run/cluster.ts";
import type { RunEvent } from "../../src/world/events.ts";
import { MICROS, RUN_EPOCH } from "../../src/world/time.ts";

/** A fake replica that records its inputs and returns scripted effects. */
class ScriptedReplica implements StateMachine<Input, Effect> {
  readonly inputs: Input[] = [];
  private readonly script: (input: Input) => readonly Effect[];

  constructor(script: (input: Input) => readonly Effect[]) {
    this.script = script;
  }

  step(input: Input): readonly Effect[] {
    this.inputs.push(input);
    return this.script(input);
  }
}

interface Harness {
  readonly cluster: Cluster;
  /** In creation order. Each restart adds one. */
  readonly replicas: readonly ScriptedReplica[];
  readonly events: readonly RunEvent[];
}

function createHarness(
  script: (input: Input, index: number, config: ReplicaConfig) => readonly Effect[],
  options: { readonly faults?: readonly Fault[]; readonly plantedFault?: string } = {},
): Harness {
  const replicas: ScriptedReplica[] = [];
  const events: RunEvent[] = [];
  const plan = { ...quietPlan({ seed: 7, validators: 3, transactions: 0 }), faults: options.faults ?? [] };
  const plantedFault =
    options.plantedFault === undefined ? undefined : PLANTED_FAULTS.get(options.plantedFault);
  const createReplica = (config: ReplicaConfig): ScriptedReplica => {
    const index = config.genesis.validators.findIndex((key) => equalBytes(key, config.signer.publicKey));
    const replica = new ScriptedReplica((input) => script(input, index, config));
    replicas.push(replica);
    return replica;
  };
  const cluster = new Cluster(
    plantedFault === undefined ? { plan, createReplica } : { plan, createReplica, plantedFault },
  );
  cluster.listen({ kinds: "all", observe: (event) => events.push(event) });
  return { cluster, replicas, events };
}

function ping(number: number): Message {
  const nonce = Nanos.of(BigInt(number));
  return { kind: "ping", nonce, epoch: Epoch.of(0), view: View.of(0), height: Height.of(0) };
}

function persistEffect(number: number): Effect {
  const txid = new Uint8Array(32).fill(number) as never;
  const transaction = { txid, sender: new Uint8Array(4), validUntil: Nanos.of(1n), bytes: 1 };
  return { kind: "persist", record: { kind: "body", transaction, arrived: Nanos.of(0n) } };
}

function sentBy(events: readonly RunEvent[], host: number): readonly (readonly [bigint, number, number])[] {
  return events.flatMap((event) => {
    if (event.kind !== "sent" || event.host !== host || event.message.kind !== "ping") return [];
    return [[event.at - RUN_EPOCH, Number(event.message.nonce), event.to] as const];
  });
}

const SYNC = BigInt(100 * MICROS);

describe("Host", () => {
  test("P-7 messages after a persist effect are sent in order once it is durable", () => {
    const { cluster, events } = createHarness((input, index, { genesis }) => {
      if (input.kind !== "start" || index !== 0) return [];
      const to = genesis.validators[1];
      if (to === undefined) return [];
      return [
        { kind: "broadcast", message: ping(1) },
        persistEffect(1),
        { kind: "broadcast", message: ping(2) },
        persistEffect(2),
        { kind: "send", to, message: ping(3) },
      ];
    });
    cluster.run(1_000 * MICROS);
    const sent = sentBy(events, 0);
    expect(sent.map(([, number, to]) => [number, to])).toEqual([
      [1, 1],
      [1, 2],
      [1, 0],
      [2, 1],
      [2, 2],
      [2, 0],
      [3, 1],
    ]);
    const times = sent.map(([at]) => at);
    expect(times.slice(0, 3)).toEqual([0n, 0n, 0n]);
    for (const at of times.slice(3)) expect(at).toBeGreaterThanOrEqual(SYNC);
  });

  test("a broadcast is also delivered to the sender, after the WAL is durable", () => {
    const { cluster, replicas } = createHarness((input, index) => {
      if (input.kind !== "start" || index !== 0) return [];
      return [persistEffect(1), { kind: "broadcast", message: ping(1) }];
    });
    cluster.run(10_000 * MICROS);
    const [own, other] = replicas;
    const received = own?.inputs.find((it) => it.kind === "message");
    expect(received?.kind === "message" && received.from).toBe(cluster.world.keyAt(0));
    expect(received?.now ?? 0n).toBeGreaterThanOrEqual(RUN_EPOCH + SYNC);
    const receivedByPeer = other?.inputs.find((it) => it.kind === "message");
    expect(receivedByPeer?.kind === "message" && receivedByPeer.from).toBe(cluster.world.keyAt(0));
  });

  test("P-7 a crash before the sync sends nothing, and the restart recovers a prefix of the WAL", () => {
    const faults: Fault[] = [
      { kind: "crash", hosts: [0], at: 50 * MICROS },
      { kind: "restart", hosts: [0], at: 5_000 * MICROS },
    ];
    const { cluster, replicas, events } = createHarness(
      (input, index) => {
        const isFirstStart = input.kind === "start" && index === 0 && input.now === RUN_EPOCH;
        return isFirstStart
          ? [persistEffect(1), persistEffect(2), { kind: "broadcast", message: ping(1) }]
          : [];
      },
      { faults },
    );
    cluster.run(20_000 * MICROS);
    expect(sentBy(events, 0)).toEqual([]);
    const restarted = replicas[3]?.inputs[0];
    const records = restarted?.kind === "start" ? restarted.recovered.records : undefined;
    const numbers = records?.map((it) => (it.kind === "body" ? it.transaction.txid[0] : -1));
    expect(numbers).toEqual([1, 2].slice(0, numbers?.length));
    expect(restarted?.kind === "start" && restarted.recovered.observeOnly).toBe(false);
  });

  test("S-3 a host whose WAL was replaced is observe-only on every later start", () => {
    const faults: Fault[] = [
      { kind: "crash", hosts: [0], at: 1_000 * MICROS },
      { kind: "wipe", host: 0, keptRecords: 1, at: 1_001 * MICROS },
      { kind: "restart", hosts: [0], at: 2_000 * MICROS },
      { kind: "crash", hosts: [0], at: 3_000 * MICROS },
      { kind: "restart", hosts: [0], at: 4_000 * MICROS },
    ];
    const { cluster, replicas, events } = createHarness(
      (input, index) => (input.kind === "start" && index === 0 ? [persistEffect(1), persistEffect(2)] : []),
      { faults },
    );
    cluster.run(10_000 * MICROS);
    const starts = replicas.slice(3).map(({ inputs: [first] }) => first);
    expect(starts.map((it) => it?.kind === "start" && it.recovered.observeOnly)).toEqual([true, true]);
    const [afterLoss] = starts;
    expect(afterLoss?.kind === "start" && afterLoss.recovered.records.length).toBe(1);
    const how = events.flatMap((it) => (it.kind === "started" && it.host === 0 ? [it.how] : []));
    expect(how).toEqual(["genesis", "wiped", "wiped"]);
  });

  test("the planted fault vote-before-persist sends without waiting for the WAL", () => {
    const { cluster, events } = createHarness(
      (input, index) => {
        const isStart = input.kind === "start" && index === 0;
        return isStart ? [persistEffect(1), { kind: "broadcast", message: ping(1) }] : [];
      },
      { plantedFault: "vote-before-persist" },
    );
    cluster.run(10 * MICROS);
    expect(sentBy(events, 0).map(([at]) => at)).toEqual([0n, 0n, 0n]);
  });

  test("a later wake effect replaces an earlier one and fires once", () => {
    const { cluster, replicas } = createHarness((input, index) => {
      if (input.kind !== "start" || index !== 0) return [];
      const inMillis = (millis: bigint): Nanos => Nanos.of(input.now + millis * 1_000_000n);
      return [
        { kind: "wake", at: inMillis(1n) },
        { kind: "wake", at: inMillis(3n) },
      ];
    });
    cluster.run(50_000 * MICROS);
    const ticks = replicas[0]?.inputs.filter((it) => it.kind === "tick").map((it) => it.now - RUN_EPOCH);
    expect(ticks).toEqual([3_000_000n]);
  });

  test("a message with an invalid signature does not reach the replica", () => {
    const { cluster, replicas } = createHarness((input, index) => {
      if (input.kind !== "start" || index !== 0) return [];
      const message = {
        kind: "complaint",
        epoch: 0 as never,
        view: 0 as never,
        validator: 0 as never,
        signature: new Uint8Array(64),
      } as const;
      return [{ kind: "broadcast", message }];
    });
    cluster.run(10_000 * MICROS);
    expect(replicas[1]?.inputs.some((it) => it.kind === "message")).toBe(false);
    expect(cluster.world.verification.rejections.get("BAD_SIGNATURE")).toBe(2);
  });

  test("a replica that throws halts its host and is reported as a failure", () => {
    const { cluster, events } = createHarness((input, index) => {
      if (input.kind === "start" && index === 1) throw new Error("replica bug");
      return [];
    });
    cluster.run(10 * MICROS);
    expect(cluster.failures.map((it) => [it.host, it.property])).toEqual([[1, "assertion"]]);
    expect(events.some((it) => it.kind === "halted" && it.host === 1)).toBe(true);
  });
});
