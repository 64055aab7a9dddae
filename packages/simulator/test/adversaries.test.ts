import { defaultParams, Replica, voteDigest } from "@touchmark/consensus";
import { bytesToKey, equalBytes, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { ADVERSARIES, TWINS } from "../src/adversaries/all.ts";
import { Cluster } from "../src/cluster.ts";
import type { Plan } from "../src/plan.ts";
import { quietPlan } from "../src/quiet-plan.ts";
import type { RunEvent } from "../src/run-event.ts";
import { SECONDS } from "../src/true-time.ts";

const LAST = 0xffff_ffff_ffff_ffffn;
const HOUR = 3_600_000_000_000n;

/** Machine 0, which leads, is run by the adversary; links and clocks are faultless. */
function hostilePlan(seed: number, adversary: string): Plan {
  const plan = quietPlan({ seed, validators: 4 });
  const machines = plan.machines.map((it, number) => (number === 0 ? { ...it, adversary } : it));
  const first = must(machines[0], "the first machine");
  const isTwins = adversary === TWINS;
  const links = isTwins ? quietPlan({ seed, validators: 5 }).links : plan.links;
  return { ...plan, machines: isTwins ? [...machines, { ...first, place: 1 }] : machines, links };
}

function create(seed: number, adversary: string): Cluster {
  const plan = hostilePlan(seed, adversary);
  return new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
}

/** Up to the adversary's first deed, over a few seeds. */
function firstAct(adversary: string): RunEvent | undefined {
  let found: RunEvent | undefined;
  for (let seed = 1; seed <= 8 && found === undefined; seed++) {
    const cluster = create(seed, adversary);
    cluster.listen({
      kinds: new Set(["hostile"]),
      observe: (event) => {
        found ??= event;
      },
    });
    // In the middle of things the first leader crashes, so that those who wait for a view change get one.
    cluster.run(1 * SECONDS, () => found !== undefined);
    if (found !== undefined) break;
    cluster.apply({ kind: "crash", machines: [0], at: cluster.now });
    cluster.run(2 * SECONDS);
    cluster.apply({ kind: "restart", machines: [0], at: cluster.now });
    cluster.run(5 * SECONDS, () => found !== undefined);
  }
  return found;
}

describe("adversaries", () => {
  test.each([...ADVERSARIES.keys()])("%s acts, under its own name", (adversary) => {
    const event = firstAct(adversary);
    expect(event?.kind === "hostile" && event.adversary).toBe(adversary);
  });

  test("S-2 junk-txids invents in some runs more txids than any list of requests has room for", () => {
    const invented = (seed: number): number => {
      const cluster = create(seed, "junk-txids");
      let count = 0;
      cluster.listen({
        kinds: new Set(["hostile"]),
        observe: (event) => {
          if (event.kind === "hostile") count += Number.parseInt(event.act, 10);
        },
      });
      cluster.run(SECONDS / 2);
      expect(cluster.failures).toEqual([]);
      return count;
    };
    const counts = [2, 3].map(invented);
    expect(Math.max(...counts)).toBeGreaterThan(4_096);
    expect(Math.min(...counts)).toBeLessThan(1_000);
  });

  test("V-2 hidden-offers names to the leader what it never gives it, and gives it to others", () => {
    const quiet = quietPlan({ seed: 1, validators: 4 });
    const machines = quiet.machines.map((it, i) => (i === 3 ? { ...it, adversary: "hidden-offers" } : it));
    const cluster = new Cluster({
      plan: { ...quiet, machines },
      createReplica: (config, rules) => new Replica(config, rules),
    });
    const sent = new Map<string, number>();
    cluster.listen({
      kinds: new Set(["sent"]),
      observe: (event) => {
        if (event.kind !== "sent" || event.machine !== 3) return;
        const name = `${event.message.kind} to ${event.to}`;
        sent.set(name, (sent.get(name) ?? 0) + 1);
      },
    });
    cluster.run(2 * SECONDS);
    expect(cluster.failures).toEqual([]);
    expect(sent.get("batch to 0")).toBeUndefined();
    expect(sent.get("offer to 0")).toBeGreaterThan(5);
    expect(sent.get("batch to 1")).toBeGreaterThan(5);
    expect(cluster.machines[0]?.deliveredHeight).toBeGreaterThan(10);
  });

  test("S-7 lying-clocks tells its peers times from everywhere, and nobody stops for it", () => {
    const told = new Set<string>();
    let isSplit = false;
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = create(seed, "lying-clocks");
      const last = new Map<number, bigint>();
      cluster.listen({
        kinds: new Set(["sent"]),
        observe: (event) => {
          if (event.kind !== "sent" || event.machine !== 0 || event.message.kind !== "pong") return;
          const ahead = event.message.time - event.at;
          told.add(
            event.message.time === LAST ? "last" : ahead > HOUR ? "ahead" : ahead < -HOUR ? "behind" : "near",
          );
          last.set(event.to, ahead);
        },
      });
      cluster.run(SECONDS / 2);
      expect(cluster.failures).toEqual([]);
      const lies = [...last.values()];
      isSplit ||= Math.max(...lies.map(Number)) - Math.min(...lies.map(Number)) > Number(HOUR);
    }
    expect([...told].sort()).toEqual(["ahead", "behind", "last", "near"]);
    expect(isSplit).toBe(true);
  });

  test("S-6 two lane-poisons carry the same transactions in some runs, and show them to no more than f each", () => {
    const shared: number[] = [];
    for (let seed = 1; seed <= 5; seed++) {
      const quiet = quietPlan({
        seed,
        validators: 7,
        params: { ...defaultParams(7), liveMax: 64, batchSightingsMax: 16 },
      });
      const machines = quiet.machines.map((it, i) => (i >= 5 ? { ...it, adversary: "lane-poison" } : it));
      const cluster = new Cluster({
        plan: { ...quiet, machines },
        createReplica: (config, rules) => new Replica(config, rules),
      });
      const carriers = new Map<string, Set<number>>();
      cluster.listen({
        kinds: new Set(["sent"]),
        observe: (event) => {
          if (event.kind !== "sent" || event.machine < 5 || event.message.kind !== "batch") return;
          if (!equalBytes(event.message.batch.lane, cluster.world.keyAt(event.machine))) return;
          for (const { txid } of event.message.batch.sightings) {
            const key = bytesToKey(txid);
            carriers.set(key, (carriers.get(key) ?? new Set()).add(event.machine));
          }
        },
      });
      cluster.run(3 * SECONDS);
      expect(cluster.failures).toEqual([]);
      const plots = cluster.world.plots.map((it) => carriers.get(it.key)?.size ?? 0);
      expect(plots.length).toBeGreaterThan(30);
      shared.push(plots.filter((count) => count === 2).length);
      const lanes = cluster.machines.map(
        (it) => cluster.world.plots.filter((plot) => it.content.holds(plot)).length,
      );
      // Whoever is shown it passes it on only if others could still sight it.
      expect(lanes.slice(0, 5).some((count) => count > 0)).toBe(true);
    }
    expect(Math.max(...shared)).toBeGreaterThan(20);
    expect(Math.min(...shared)).toBe(0);
  });

  test("V-2 bogus-tips lies at both ends of the window, and nobody spares its leader what it can't hear of", () => {
    const heights = new Set<number>();
    for (let seed = 1; seed <= 6; seed++) {
      const quiet = quietPlan({ seed, validators: 4 });
      const machines = quiet.machines.map((it, i) => (i === 0 ? { ...it, adversary: "bogus-tips" } : it));
      // Few heights, so that the end of the window stays far away.
      const submissions = quiet.submissions
        .slice(0, 6)
        .map((it, i) => ({ ...it, at: i * SECONDS + SECONDS / 10, to: [0, 1, 2, 3] }));
      const cluster = new Cluster({
        plan: { ...quiet, machines, submissions },
        createReplica: (config, rules) => new Replica(config, rules),
      });
      let final = 0;
      let includedAt: number | undefined;
      cluster.listen({
        kinds: new Set(["sent", "delivered", "final"]),
        observe: (event) => {
          if (event.kind === "delivered" && (event.block.cut.tips[1]?.seq ?? 0) > 0)
            includedAt ??= cluster.now;
          if (event.kind === "final" && event.machine === 0) final = event.finality.height;
          if (event.kind !== "sent" || event.machine !== 0 || event.message.kind !== "preprepare") return;
          const { height, tips } = event.message.cut;
          if (tips.some(({ seq }) => seq === Number.MAX_SAFE_INTEGER)) heights.add(height - final);
        },
      });
      // Of lane 1 the leader hears by offers alone.
      cluster.apply({ kind: "cut", from: [1], to: [0], at: 0 });
      cluster.run(6 * SECONDS);
      expect(cluster.failures).toEqual([]);
      expect(includedAt).toBeLessThan(4 * SECONDS);
    }
    const { window } = defaultParams(4);
    expect(Math.min(...heights)).toBeLessThanOrEqual(1);
    expect(Math.max(...heights)).toBeGreaterThanOrEqual(2 * window);
  });

  test("twins sign with one key on two machines, and neither knows what the other has signed", () => {
    const cluster = create(2, TWINS);
    const signed = new Map<number, Set<string>>();
    cluster.listen({
      kinds: new Set(["sent"]),
      observe: (event) => {
        if (event.kind !== "sent" || event.message.kind !== "prepare") return;
        const { message, machine } = event;
        const committee = cluster.world.committee(message.epoch, cluster.world.genesis.validators);
        const publicKey = committee.keyOf(message.validator);
        if (!equalBytes(publicKey, cluster.world.keyAt(0))) return;
        const digest = voteDigest(cluster.world.chain, "prepare", message);
        const { signature } = message;
        const item = { algorithm: "ed25519", publicKey, message: digest, signature } as const;
        expect(cluster.world.signatures.verify(item)).toBe(true);
        signed.set(machine, (signed.get(machine) ?? new Set()).add(bytesToKey(digest)));
      },
    });
    cluster.run(3 * SECONDS);
    expect([...signed.keys()].sort()).toEqual([0, 4]);
    expect(cluster.machines.filter((it) => equalBytes(it.key, cluster.world.keyAt(0))).length).toBe(2);
  });

  test("an adversary's failures are its own: they count as no violation", () => {
    const cluster = new Cluster({
      plan: hostilePlan(1, "silent"),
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
    expect(cluster.machines[0]?.isUp).toBe(false);
    expect(cluster.failures).toEqual([]);
  });
});
