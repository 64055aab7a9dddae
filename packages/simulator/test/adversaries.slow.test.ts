import { defaultParams, Replica, voteDigest } from "@touchmark/consensus";
import { bytesToKey, equalBytes, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { ADVERSARIES, TWINS } from "../src/adversaries/registry.ts";
import { type Plan, quietPlan } from "../src/plan/plan.ts";
import { Cluster } from "../src/run/cluster.ts";
import type { RunEvent } from "../src/world/events.ts";
import { SECONDS } from "../src/world/time.ts";

const LAST = 0xffff_ffff_ffff_ffffn;
const HOUR = 3_600_000_000_000n;

/** A fault-free plan in which the adversary runs host 0, the first leader. */
function byzantinePlan(seed: number, adversary: string): Plan {
  const plan = quietPlan({ seed, validators: 4 });
  const hosts = plan.hosts.map((it, number) => (number === 0 ? { ...it, adversary } : it));
  const first = must(hosts[0], "the first host");
  const isTwins = adversary === TWINS;
  const links = isTwins ? quietPlan({ seed, validators: 5 }).links : plan.links;
  return { ...plan, hosts: isTwins ? [...hosts, { ...first, twinIndex: 1 }] : hosts, links };
}

function create(seed: number, adversary: string): Cluster {
  const plan = byzantinePlan(seed, adversary);
  return new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
}

/** The adversary's first attack, trying several seeds. */
function firstAttack(adversary: string): RunEvent | undefined {
  let found: RunEvent | undefined;
  for (let seed = 1; seed <= 8 && found === undefined; seed++) {
    const cluster = create(seed, adversary);
    cluster.listen({
      kinds: new Set(["attack"]),
      observe: (event) => {
        found ??= event;
      },
    });
    // Crash the leader midway, because some adversaries attack only during a view change.
    cluster.run(1 * SECONDS, () => found !== undefined);
    if (found !== undefined) break;
    cluster.apply({ kind: "crash", hosts: [0], at: cluster.now });
    cluster.run(2 * SECONDS);
    cluster.apply({ kind: "restart", hosts: [0], at: cluster.now });
    cluster.run(5 * SECONDS, () => found !== undefined);
  }
  return found;
}

describe("adversaries", () => {
  test.each([...ADVERSARIES.keys()])("%s attacks and reports the attack under its own name", (adversary) => {
    const event = firstAttack(adversary);
    expect(event?.kind === "attack" && event.adversary).toBe(adversary);
  });

  test("S-2 junk-txids floods some runs with more txids than the request queues hold", () => {
    const invented = (seed: number): number => {
      const cluster = create(seed, "junk-txids");
      let count = 0;
      cluster.listen({
        kinds: new Set(["attack"]),
        observe: (event) => {
          if (event.kind === "attack") count += Number.parseInt(event.description, 10);
        },
      });
      cluster.run(SECONDS);
      expect(cluster.failures).toEqual([]);
      return count;
    };
    const counts = [2, 3].map(invented);
    expect(Math.max(...counts)).toBeGreaterThan(4_096);
    expect(Math.min(...counts)).toBeLessThan(1_000);
  });

  test("V-2 hidden-offers offers batches to the leader but sends them only to other peers", () => {
    const quiet = quietPlan({ seed: 1, validators: 4 });
    const hosts = quiet.hosts.map((it, i) => (i === 3 ? { ...it, adversary: "hidden-offers" } : it));
    const cluster = new Cluster({
      plan: { ...quiet, hosts },
      createReplica: (config, rules) => new Replica(config, rules),
    });
    const sent = new Map<string, number>();
    cluster.listen({
      kinds: new Set(["sent"]),
      observe: (event) => {
        if (event.kind !== "sent" || event.host !== 3) return;
        const name = `${event.message.kind} to ${event.to}`;
        sent.set(name, (sent.get(name) ?? 0) + 1);
      },
    });
    cluster.run(2 * SECONDS);
    expect(cluster.failures).toEqual([]);
    expect(sent.get("batch to 0")).toBeUndefined();
    expect(sent.get("offer to 0")).toBeGreaterThan(5);
    expect(sent.get("batch to 1")).toBeGreaterThan(5);
    expect(cluster.hosts[0]?.deliveredHeight).toBeGreaterThan(10);
  });

  test("S-7 lying-clocks reports a wide range of false times without causing a failure", () => {
    const readings = new Set<string>();
    let isSplit = false;
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = create(seed, "lying-clocks");
      const last = new Map<number, bigint>();
      cluster.listen({
        kinds: new Set(["sent"]),
        observe: (event) => {
          if (event.kind !== "sent" || event.host !== 0 || event.message.kind !== "pong") return;
          const ahead = event.message.time - event.at;
          readings.add(
            event.message.time === LAST ? "last" : ahead > HOUR ? "ahead" : ahead < -HOUR ? "behind" : "near",
          );
          last.set(event.to, ahead);
        },
      });
      cluster.run(SECONDS / 10);
      expect(cluster.failures).toEqual([]);
      const lies = [...last.values()];
      isSplit ||= Math.max(...lies.map(Number)) - Math.min(...lies.map(Number)) > Number(HOUR);
    }
    expect([...readings].sort()).toEqual(["ahead", "behind", "last", "near"]);
    expect(isSplit).toBe(true);
  });

  test("S-6 two lane-poison adversaries share transactions in some runs and not in others", () => {
    const shared: number[] = [];
    const hasBothKinds = () => shared.includes(0) && shared.some((count) => count > 20);
    for (let seed = 1; seed <= 5 && !hasBothKinds(); seed++) {
      const quiet = quietPlan({
        seed,
        validators: 7,
        params: { ...defaultParams(7), liveMax: 64, batchSightingsMax: 16 },
      });
      const hosts = quiet.hosts.map((it, i) => (i >= 5 ? { ...it, adversary: "lane-poison" } : it));
      const cluster = new Cluster({
        plan: { ...quiet, hosts },
        createReplica: (config, rules) => new Replica(config, rules),
      });
      const carriers = new Map<string, Set<number>>();
      cluster.listen({
        kinds: new Set(["sent"]),
        observe: (event) => {
          if (event.kind !== "sent" || event.host < 5 || event.message.kind !== "batch") return;
          if (!equalBytes(event.message.batch.lane, cluster.world.keyAt(event.host))) return;
          for (const { txid } of event.message.batch.sightings) {
            const key = bytesToKey(txid);
            carriers.set(key, (carriers.get(key) ?? new Set()).add(event.host));
          }
        },
      });
      cluster.run(3 * SECONDS);
      expect(cluster.failures).toEqual([]);
      const carrierCounts = cluster.world.colluderTransactions.map((it) => carriers.get(it.key)?.size ?? 0);
      expect(carrierCounts.length).toBeGreaterThan(30);
      shared.push(carrierCounts.filter((count) => count === 2).length);
      const lanes = cluster.hosts.map(
        (it) => cluster.world.colluderTransactions.filter((plot) => it.bodies.holds(plot)).length,
      );
      // Victims forward a body only while peers could still sight it.
      expect(lanes.slice(0, 5).some((count) => count > 0)).toBe(true);
    }
    expect(Math.max(...shared)).toBeGreaterThan(20);
    expect(Math.min(...shared)).toBe(0);
  });

  test("V-2 bogus-tips lies at both ends of the window, and inclusion is still enforced", () => {
    const heights = new Set<number>();
    for (let seed = 1; seed <= 6; seed++) {
      const quiet = quietPlan({ seed, validators: 4 });
      const hosts = quiet.hosts.map((it, i) => (i === 0 ? { ...it, adversary: "bogus-tips" } : it));
      // Few heights, so that the chain never reaches the bogus height.
      const submissions = quiet.submissions
        .slice(0, 6)
        .map((it, i) => ({ ...it, at: i * SECONDS + SECONDS / 10, to: [0, 1, 2, 3] }));
      const cluster = new Cluster({
        plan: { ...quiet, hosts, submissions },
        createReplica: (config, rules) => new Replica(config, rules),
      });
      let final = 0;
      let includedAt: number | undefined;
      cluster.listen({
        kinds: new Set(["sent", "delivered", "final"]),
        observe: (event) => {
          if (event.kind === "delivered" && (event.block.cut.tips[1]?.seq ?? 0) > 0)
            includedAt ??= cluster.now;
          if (event.kind === "final" && event.host === 0) final = event.finality.height;
          if (event.kind !== "sent" || event.host !== 0 || event.message.kind !== "preprepare") return;
          const { height, tips } = event.message.cut;
          if (tips.some(({ seq }) => seq === Number.MAX_SAFE_INTEGER)) heights.add(height - final);
        },
      });
      // The leader learns of lane 1 through offers only.
      cluster.apply({ kind: "disconnect", from: [1], to: [0], at: 0 });
      cluster.run(6 * SECONDS);
      expect(cluster.failures).toEqual([]);
      expect(includedAt).toBeLessThan(4 * SECONDS);
    }
    const { window } = defaultParams(4);
    expect(Math.min(...heights)).toBeLessThanOrEqual(1);
    expect(Math.max(...heights)).toBeGreaterThanOrEqual(2 * window);
  });

  test("twins sign votes with the same key on two hosts", () => {
    const cluster = create(2, TWINS);
    const signed = new Map<number, Set<string>>();
    cluster.listen({
      kinds: new Set(["sent"]),
      observe: (event) => {
        if (event.kind !== "sent" || event.message.kind !== "prepare") return;
        const { message, host } = event;
        const committee = cluster.world.committee(
          message.epoch,
          cluster.world.genesis.validators,
          cluster.world.rules.election,
        );
        const publicKey = committee.keyOf(message.validator);
        if (!equalBytes(publicKey, cluster.world.keyAt(0))) return;
        const digest = voteDigest(cluster.world.chain, "prepare", message);
        const { signature } = message;
        const item = { algorithm: "ed25519", publicKey, message: digest, signature } as const;
        expect(cluster.world.signatures.verify(item)).toBe(true);
        signed.set(host, (signed.get(host) ?? new Set()).add(bytesToKey(digest)));
      },
    });
    cluster.run(3 * SECONDS);
    expect([...signed.keys()].sort()).toEqual([0, 4]);
    expect(cluster.hosts.filter((it) => equalBytes(it.key, cluster.world.keyAt(0))).length).toBe(2);
  });

  test("an exception on a Byzantine host is not a violation", () => {
    const cluster = new Cluster({
      plan: byzantinePlan(1, "silent"),
      createReplica: (config, rules) => {
        const replica = new Replica(config, rules);
        return {
          step: (input) => {
            const isOwn = equalBytes(
              config.signer.publicKey,
              config.genesis.validators[0] ?? new Uint8Array(0),
            );
            if (isOwn && input.kind === "tick") throw new Error("confused");
            return replica.step(input);
          },
        };
      },
    });
    cluster.run(1 * SECONDS);
    expect(cluster.hosts[0]?.isUp).toBe(false);
    expect(cluster.failures).toEqual([]);
  });
});
