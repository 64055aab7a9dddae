import { Height } from "@touchmark/core";
import { expect, test } from "vitest";
import { IN_FLIGHT_MIN } from "../../src/mempool/in-flight-limit.ts";
import { BOB, EVE, Rig, type TestTransaction, UNKNOWN } from "./rig.ts";

const BLOCK_INTERVAL = 200;
const WARM_UP = 3_000;
const MEASURED = 3_000;
const LIGHT_SENDER = 999_999;
/** This validator's share of a network that executes 3,000 transactions per second. */
const CAPACITY = 750;

/** A rig whose network executes `capacity` transactions per second, each after at least `latency` ms. */
class Network extends Rig {
  executed = 0;
  backlogMax = 0;
  isStalled = false;

  constructor(capacity = CAPACITY, latency = 400) {
    super();
    this.every(BLOCK_INTERVAL, () => {
      if (this.isStalled) return;
      this.backlogMax = Math.max(this.backlogMax, this.unordered.length);
      this.executed += this.executeBlock((capacity * BLOCK_INTERVAL) / 1_000, latency);
    });
  }

  /** Submits at a fixed rate, whatever the responses are. */
  flood(perSecond: number, create: (index: number) => TestTransaction, client = "a"): void {
    let index = 0;
    this.every(20, () =>
      this.submit(
        Array.from({ length: perSecond / 50 }, () => create(index++)),
        client,
      ),
    );
  }

  /** Returns the throughput after warm-up, and the longest wait of a light sender at address "a". */
  measure(): { readonly perSecond: number; readonly lightWait: number } {
    this.run(WARM_UP);
    const before = this.executed;
    const waits: number[] = [];
    for (let elapsed = 0; elapsed < MEASURED; elapsed += 250) {
      const [since, index] = [this.now, waits.push(Number.POSITIVE_INFINITY) - 1];
      this.mempool.submit([this.create(LIGHT_SENDER)], "a", ([result]) => {
        if (result?.status === "received") waits[index] = this.now - since;
      });
      this.run(250);
    }
    const perSecond = ((this.executed - before) * 1_000) / MEASURED;
    this.run(2 * BLOCK_INTERVAL);
    return { perSecond, lightWait: Math.max(...waits) };
  }
}

test.each([1, 100])(
  "N-68, N-410 at three times capacity from %i senders, throughput holds and a light sender waits for one block",
  (senders) => {
    const network = new Network();
    network.flood(3 * CAPACITY, (index) => network.create(index % senders));
    const { perSecond, lightWait } = network.measure();
    expect(perSecond).toBeGreaterThan(0.95 * CAPACITY);
    expect(lightWait).toBeLessThan(BLOCK_INTERVAL + 20);
    expect(network.backlogMax).toBeLessThan(1.25 * CAPACITY);
  },
);

test("N-410 at three times capacity from 1,000 senders, a sender with one transaction is served", () => {
  const network = new Network();
  network.flood(3 * CAPACITY, (index) => network.create(index % 1_000));
  network.run(WARM_UP);
  const statuses: (readonly string[])[] = [];
  for (let i = 0; i < 10; i++) {
    statuses.push(network.submit([network.create(LIGHT_SENDER - i)]));
    network.run(250);
  }
  network.run(1_500);
  expect(statuses.flat()).toEqual(Array(10).fill("received"));
});

test("N-68 a healthy network with 1,000 transactions outstanding per validator runs at capacity without busy", () => {
  const network = new Network(CAPACITY, 600);
  let [submitted, busy] = [0, 0];
  network.every(10, () => {
    const batch = network.createMany(1_000 - (submitted - network.executed), (index) => index % 64);
    submitted += batch.length;
    network.mempool.submit(batch, "a", (results) => {
      const count = results.filter((it) => it.status === "busy").length;
      submitted -= count;
      if (network.now > WARM_UP) busy += count;
    });
  });
  expect(network.measure().perSecond).toBeGreaterThan(0.95 * CAPACITY);
  expect(busy).toBe(0);
});

test("N-68 the in-flight limit grows with the network's capacity", () => {
  const network = new Network(5_000, 100);
  network.flood(6_000, (index) => network.create(index % 64));
  expect(network.measure().perSecond).toBeGreaterThan(4_750);
});

test.each([
  { attack: "unknown senders", client: "a", senderOf: (i: number) => UNKNOWN + i, isForged: false },
  { attack: "forgeries of one sender", client: "a", senderOf: () => 70, isForged: true },
  { attack: "forgeries of many senders", client: "b", senderOf: (i: number) => 100 + i, isForged: true },
  { attack: "forgeries of the light sender", client: "b", senderOf: () => LIGHT_SENDER, isForged: true },
])("N-410, S-2 a flood of $attack does not crowd out known senders", ({ client, senderOf, isForged }) => {
  const network = new Network();
  network.flood(2 * CAPACITY, (index) => network.create(index % 64));
  network.flood(3 * CAPACITY, (index) => network.create(senderOf(index), { isForged }), client);
  const { perSecond, lightWait } = network.measure();
  expect(perSecond).toBeGreaterThan(0.95 * CAPACITY);
  expect(lightWait).toBeLessThan(BLOCK_INTERVAL + 20);
  const unknown = network.timestamped.filter((it) => it.sender >= UNKNOWN);
  expect(unknown.length).toBeLessThanOrEqual(network.now / 100 + 1);
});

test("N-410, S-1 a validator's flood is paused and loses nothing, and delays neither other validators nor clients", () => {
  const rig = new Rig();
  const flood = rig.createMany(6_000, (index) => index);
  for (let at = 0; at < flood.length; at += 500) rig.mempool.receiveBundle(EVE, flood.slice(at, at + 500));
  expect([...rig.paused]).toEqual([EVE]);
  rig.run(10);
  const honest = rig.createMany(50, () => LIGHT_SENDER);
  rig.mempool.receiveBundle(BOB, honest);
  const client = rig.submit([rig.create(LIGHT_SENDER)]);
  rig.run(30);
  expect(rig.timestamped.filter((it) => it.sender === LIGHT_SENDER)).toHaveLength(51);
  expect(client).toEqual(["received"]);
  rig.run(1_000);
  expect(rig.paused.size).toBe(0);
  // A validator's transactions keep their order, and none waits long between timestamp and verification.
  const senders = rig.timestamped.map((it) => it.sender).filter((it) => it !== LIGHT_SENDER);
  expect(senders.join()).toBe(flood.map((it) => it.body.sender).join());
  expect(rig.verificationMax).toBeLessThan(20);
});

test("N-410, S-2 validators get equal shares of bytes, and followers together get one share", () => {
  const rig = new Rig();
  rig.mempool.receiveBundle(
    EVE,
    rig.createMany(100, () => 1, { bytes: 10_000 }),
  );
  rig.mempool.receiveBundle(
    BOB,
    rig.createMany(500, () => 2),
  );
  for (let follower = 0; follower < 50; follower++)
    rig.submit(
      rig.createMany(10, () => 3),
      `${follower}`,
    );
  rig.run(0);
  const countOf = (sender: number) =>
    rig.timestamped.slice(0, 252).filter((it) => it.sender === sender).length;
  // A transaction of 10,000 bytes costs ten turns.
  expect(countOf(1)).toBeLessThanOrEqual(13);
  for (const sender of [2, 3]) expect(Math.abs(countOf(sender) - 120)).toBeLessThanOrEqual(2);
});

/** Floods a network that then executes nothing for 5 s. Returns what happens during those seconds. */
function stall(flood: (network: Network) => void, lightClient: string) {
  const network = new Network();
  flood(network);
  network.run(WARM_UP);
  network.isStalled = true;
  network.run(BLOCK_INTERVAL);
  const before = network.timestamped.length;
  const statuses: (readonly string[])[] = [];
  for (let i = 0; i < 14; i++) {
    statuses.push(network.submit([network.create(LIGHT_SENDER)], lightClient));
    network.run(250);
  }
  const others = network.timestamped.slice(before).filter((it) => it.sender !== LIGHT_SENDER).length;
  network.run(1_500);
  return { statuses: statuses.flat(), others };
}

test.each([
  { flood: "64 senders at its address", senders: 64, addresses: 1, lightClient: "0" },
  { flood: "a new key per transaction at another address", senders: 100_000, addresses: 1, lightClient: "a" },
  { flood: "new keys at 45 other addresses", senders: 100_000, addresses: 45, lightClient: "a" },
])("N-69 while nothing is executed, a light sender is admitted despite $flood", (it) => {
  const { statuses, others } = stall((network) => {
    let index = 0;
    for (let address = 0; address < it.addresses; address++)
      network.flood((3 * CAPACITY) / it.addresses, () => network.create(index++ % it.senders), `${address}`);
  }, it.lightClient);
  expect(statuses).toEqual(Array(14).fill("received"));
  // The reserve admits 50 per second, after a burst of 16.
  expect(others).toBeLessThanOrEqual(3.5 * 50 + 16);
});

test("N-69 addresses get equal shares of the reserve, whatever their number of keys", () => {
  const rig = new Rig();
  rig.submit(rig.createMany(IN_FLIGHT_MIN, () => 0));
  rig.run(500);
  rig.submit(
    rig.createMany(2_000, (index) => 1_000 + index),
    "many keys",
  );
  rig.submit(
    rig.createMany(40, (index) => 1 + (index % 10)),
    "few keys",
  );
  rig.run(1_000);
  const admitted = rig.timestamped.slice(IN_FLIGHT_MIN);
  const few = admitted.filter((it) => it.sender < 1_000).length;
  expect(few).toBeGreaterThan(30);
  expect(Math.abs(admitted.length - 2 * few)).toBeLessThanOrEqual(2);
});

test("N-69 the reserve closes at 256 transactions beyond the limit while blocks are ordered but not executed", () => {
  const rig = new Rig();
  let [sender, height] = [0, 0];
  rig.every(10, () => rig.submit([rig.create(sender++)]));
  rig.every(100, () => rig.mempool.ordered(Height.of(++height), rig.unordered.splice(0)));
  rig.run(20_000);
  expect(rig.timestamped).toHaveLength(IN_FLIGHT_MIN + 256);
});

test("N-69 an empty reserve admits five transactions together", () => {
  const rig = new Rig();
  rig.submit(rig.createMany(2 * IN_FLIGHT_MIN, (index) => index));
  rig.run(450);
  const admitted = Array.from({ length: 50 }, () => {
    const before = rig.timestamped.length;
    rig.run(10);
    return rig.timestamped.length - before;
  });
  expect(admitted.filter((it) => it > 0)).toEqual([5, 5, 5, 5, 5]);
});
