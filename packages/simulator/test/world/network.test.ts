import { Prng } from "@touchmark/core";
import { beforeEach, describe, expect, test } from "vitest";
import { type LinkQuality, Network } from "../../src/world/network.ts";
import { Scheduler } from "../../src/world/time.ts";

const HOSTS = 3;
const STEADY: LinkQuality = {
  minDelay: Array.from({ length: HOSTS }, () => Array.from({ length: HOSTS }, () => 100)),
  spread: 50,
  loss: 0,
  duplication: 0,
  reorders: true,
};

let scheduler: Scheduler;
let received: string[];

function create(quality: Partial<LinkQuality> = {}): Network {
  scheduler = new Scheduler();
  received = [];
  return new Network(scheduler, new Prng(5), HOSTS, { ...STEADY, ...quality });
}

function send(network: Network, from: number, to: number, text: string, traffic = "prepare"): void {
  network.send(from, to, traffic, () => received.push(text));
}

describe("Network", () => {
  beforeEach(() => create());

  test("a message takes between the link's minimum delay and the minimum plus the spread", () => {
    const network = create();
    let at = 0;
    network.send(0, 1, "prepare", () => (at = scheduler.now));
    scheduler.run(1_000);
    expect(at).toBeGreaterThanOrEqual(100);
    expect(at).toBeLessThanOrEqual(150);
  });

  test("partitions are directional and can overlap, and messages in flight still arrive", () => {
    const network = create();
    send(network, 0, 1, "in flight");
    network.disconnect([0], [1]);
    network.disconnect([0, 2], [1]);
    send(network, 0, 1, "lost");
    send(network, 2, 1, "lost too");
    send(network, 1, 0, "the other direction");
    network.reconnect([0, 2], [1]);
    send(network, 0, 1, "still disconnected");
    send(network, 2, 1, "reconnected");
    network.reconnect([0], [1]);
    send(network, 0, 1, "reconnected last");
    scheduler.run(1_000);
    expect([...received].sort()).toEqual([
      "in flight",
      "reconnected",
      "reconnected last",
      "the other direction",
    ]);
  });

  test("loss, duplication and bias end when the network heals", () => {
    const network = create({ loss: 0.5, duplication: 0.5 });
    network.disconnect([0], [1]);
    network.bias({ traffic: undefined, from: undefined, to: undefined, factor: 50, loss: 0.9 });
    network.heal();
    network.reconnect([0], [1]);
    for (let i = 0; i < 50; i++) send(network, 0, 1, `${i}`);
    scheduler.run(150);
    expect([...received].sort()).toEqual(Array.from({ length: 50 }, (_, i) => `${i}`).sort());
    expect(network.isDisconnected(0, 1)).toBe(false);
  });

  test("lossy links lose and duplicate messages at about the configured rates", () => {
    const network = create({ loss: 0.3, duplication: 0.5 });
    for (let i = 0; i < 1_000; i++) send(network, 0, 1, `${i}`);
    scheduler.run(1_000);
    expect(new Set(received).size).toBeGreaterThan(630);
    expect(new Set(received).size).toBeLessThan(770);
    expect(received.length).toBeGreaterThan(1.4 * new Set(received).size);
  });

  test("a bias affects only the given kinds, senders and receivers", () => {
    const network = create();
    const bias = { traffic: new Set(["commit"]), from: new Set([0]), to: new Set([1]), factor: 1, loss: 1 };
    network.bias(bias);
    send(network, 0, 1, "lost", "commit");
    send(network, 0, 1, "another kind", "prepare");
    send(network, 2, 1, "another sender", "commit");
    send(network, 0, 2, "another receiver", "commit");
    network.unbias(bias);
    send(network, 0, 1, "afterwards", "commit");
    scheduler.run(1_000);
    expect([...received].sort()).toEqual([
      "afterwards",
      "another kind",
      "another receiver",
      "another sender",
    ]);
  });

  test("a link delivers in order unless reordering is enabled", () => {
    const network = create({ reorders: false, spread: 5_000 });
    for (let i = 0; i < 100; i++) send(network, 0, 1, `${i}`);
    scheduler.run(10_000);
    expect(received).toEqual(Array.from({ length: 100 }, (_, i) => `${i}`));
    const unordered = create({ spread: 5_000 });
    for (let i = 0; i < 100; i++) send(unordered, 0, 1, `${i}`);
    scheduler.run(10_000);
    expect(received).not.toEqual(Array.from({ length: 100 }, (_, i) => `${i}`));
  });
});
