import { isValidatorKey } from "@touchmark/consensus";
import { bytesToHex } from "@touchmark/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Admission } from "../../src/p2p/admission.ts";
import type { Ban, Fault } from "../../src/p2p/conduct.ts";
import { sourceOf } from "../../src/p2p/host.ts";
import type { PeerAddress, PeerStatus, RefusalCode } from "../../src/p2p/transport.ts";
import { NodeMetrics } from "../../src/telemetry/node-metrics.ts";
import { committeeOf, keyOf } from "./nodes.ts";

const MINUTE_MS = 60_000;
/** Validators are 1 to 4; 5 is admitted, and has no vote. */
const [HONEST, EVIL, OTHER, JOINER] = [keyOf(2), keyOf(3), keyOf(4), keyOf(5)];
const ALL: readonly PeerAddress[] = [
  { key: HONEST, addresses: ["/ip4/10.0.0.2/tcp/7701"] },
  ...[EVIL, OTHER, JOINER].map((key) => ({ key, addresses: [] })),
];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

class Rig {
  admitted: readonly PeerAddress[] = [];
  readonly peers: PeerStatus[] = [];
  readonly told: string[] = [];
  readonly admission: Admission;

  constructor(allowed: readonly string[] = [], bans: readonly Ban[] = []) {
    const committee = committeeOf(1, 2, 3, 4);
    this.admission = new Admission({
      transport: {
        admit: (peers) => {
          this.admitted = peers;
        },
        peers: this.peers,
      },
      allowed,
      bans,
      committee: () => committee,
      now: Date.now,
      log: {
        info: (message) => this.told.push(message),
        warn: (message, fields) => this.told.push(`${message} ${fields?.["why"]}`),
        error: (_, fields) => this.told.push(`spared ${fields?.["fault"]}`),
      },
      metrics: new NodeMetrics(),
    });
    this.admission.admit(ALL);
  }

  hears(key: Uint8Array): boolean {
    return this.admitted.some((it) => it.key === key);
  }

  /** Somebody who is heard from this host, named or not. */
  connect(key: PeerAddress["key"], host: string): void {
    const nothing = { since: 0, bytesIn: 0, bytesOut: 0, framesIn: 0, framesOut: 0, queuedBytes: 0 };
    const address = `/ip4/${host}/tcp/40000`;
    this.peers.push({ key, address, direction: "inbound", ...nothing, framesDropped: 0 });
  }

  faults(key: (typeof ALL)[number]["key"], fault: Fault, times: number): void {
    for (let i = 0; i < times; i++) this.admission.fault(key, fault);
  }

  refuse(code: RefusalCode, host: string, times = 1): void {
    const address = `/ip4/${host}/tcp/40000`;
    for (let i = 0; i < times; i++) this.admission.refused({ code, by: "us", address });
  }
}

test("N-56 whoever does twice what no honest node does is let go for a minute, the next time for two", () => {
  const rig = new Rig();
  rig.faults(EVIL, "MALFORMED", 1);
  expect(rig.hears(EVIL)).toBe(true);
  rig.faults(EVIL, "SIGNATURE", 1);
  expect(rig.hears(EVIL)).toBe(false);
  expect(rig.hears(HONEST)).toBe(true);
  expect(rig.admission.report.bans).toEqual([
    { who: bytesToHex(EVIL), why: "SIGNATURE", until: Date.now() + MINUTE_MS },
  ]);
  vi.advanceTimersByTime(MINUTE_MS);
  expect(rig.hears(EVIL)).toBe(true);
  rig.faults(EVIL, "CHUNK", 1);
  vi.advanceTimersByTime(MINUTE_MS);
  expect(rig.hears(EVIL)).toBe(false);
  vi.advanceTimersByTime(MINUTE_MS);
  expect(rig.hears(EVIL)).toBe(true);
  expect(rig.told).toEqual(["banned SIGNATURE", "banned no more", "banned PIECE", "banned no more"]);
});

test("N-56 what happens rarely is forgiven", () => {
  const rig = new Rig();
  for (let i = 0; i < 20; i++) {
    rig.faults(EVIL, "MALFORMED", 1);
    vi.advanceTimersByTime(10 * MINUTE_MS);
  }
  expect(rig.told).toEqual([]);
});

test("N-56 load cuts off no validator of the set, only whoever has no vote", () => {
  const rig = new Rig();
  rig.faults(EVIL, "FLOOD", 1_000);
  rig.faults(JOINER, "FLOOD", 1_000);
  expect(rig.hears(EVIL)).toBe(true);
  expect(rig.hears(JOINER)).toBe(false);
});

test("N-56 no more than f validators are banned at once: if more look faulty, the fault is here", () => {
  const rig = new Rig();
  rig.faults(EVIL, "CHUNK", 1);
  rig.faults(OTHER, "CHUNK", 1);
  rig.faults(HONEST, "CHUNK", 1);
  rig.faults(JOINER, "CHUNK", 1);
  expect([EVIL, OTHER, HONEST, JOINER].map((key) => rig.hears(key))).toEqual([false, true, true, false]);
  expect(rig.told).toEqual(["banned PIECE", "spared PIECE", "spared PIECE", "banned PIECE"]);
});

test("N-56 a host that greets wrongly again and again is barred, but never one where a peer is", () => {
  const rig = new Rig();
  rig.refuse("WRONG_CHAIN", "192.0.2.7", 9);
  expect(rig.admission.isBarred("/ip4/192.0.2.7/tcp/1")).toBe(false);
  rig.refuse("WRONG_CHAIN", "192.0.2.7");
  rig.refuse("WRONG_CHAIN", "10.0.0.2", 50);
  expect(rig.admission.isBarred("/ip4/192.0.2.7/tcp/1")).toBe(true);
  expect(rig.admission.isBarred("/ip4/10.0.0.2/tcp/1")).toBe(false);
  // A key that isn't admitted yet, another version, two dials at once: honest nodes do that.
  for (const code of ["UNKNOWN_KEY", "WRONG_VERSION", "DUPLICATE", "FRAME_LATE"] as const) {
    rig.refuse(code, "192.0.2.8", 500);
  }
  expect(rig.admission.isBarred("/ip4/192.0.2.8/tcp/1")).toBe(false);
});

test("N-56 the allow-list is never banned, but by the operator, who may end any ban too", () => {
  const rig = new Rig([bytesToHex(EVIL), "192.0.2.7"]);
  rig.faults(EVIL, "CHUNK", 9);
  rig.refuse("WRONG_CHAIN", "192.0.2.7", 50);
  expect(rig.told).toEqual([]);
  rig.admission.ban(bytesToHex(EVIL), MINUTE_MS);
  expect(rig.hears(EVIL)).toBe(false);
  expect(rig.admission.unban(bytesToHex(EVIL).toUpperCase())).toBe(true);
  expect(rig.hears(EVIL)).toBe(true);
  expect(rig.admission.unban("192.0.2.99")).toBe(false);
});

test("N-56 who is banned stays so when the node starts again in place", () => {
  const rig = new Rig();
  rig.faults(EVIL, "CHUNK", 1);
  vi.advanceTimersByTime(MINUTE_MS / 2);
  const next = new Rig([], rig.admission.report.bans);
  expect(next.hears(EVIL)).toBe(false);
  vi.advanceTimersByTime(MINUTE_MS / 2);
  expect(next.hears(EVIL)).toBe(true);
});

test("N-56 an attacker with many hosts is remembered in a bounded place", () => {
  const rig = new Rig();
  for (let i = 0; i < 6_000; i++) rig.refuse("WRONG_CHAIN", `172.16.${i >> 8}.${i & 255}`, 10);
  expect(rig.admission.report.bans).toHaveLength(4_096);
  rig.admission.close();
  expect(vi.getTimerCount()).toBe(0);
});

test("N-56, N-65 a follower is known by its host, since its next key costs nothing", () => {
  const rig = new Rig();
  const [first, second] = [keyOf(6), keyOf(7)];
  rig.connect(first, "192.0.2.7");
  rig.faults(first, "MALFORMED", 2);
  expect(rig.admission.isBanned(first)).toBe(true);
  expect(rig.admission.isBarred("/ip4/192.0.2.7/tcp/1")).toBe(true);
  // But not where a validator is too: then it is the key.
  rig.connect(second, "10.0.0.2");
  rig.faults(second, "MALFORMED", 2);
  expect(rig.admission.isBanned(second)).toBe(true);
  expect(rig.admission.isBarred("/ip4/10.0.0.2/tcp/1")).toBe(false);
});

test("N-56 an attacker with many keys is remembered in a bounded place, and no validator forgotten for it", () => {
  const rig = new Rig();
  rig.faults(EVIL, "CHUNK", 1);
  for (let i = 0; i < 6_000; i++) {
    const key = Uint8Array.from({ length: 32 }, (_, place) => (place === 0 ? i & 255 : i >> 8));
    if (isValidatorKey(key)) rig.faults(key, "CHUNK", 1);
  }
  expect(rig.admission.report.bans).toHaveLength(4_096);
  expect(rig.admission.isBanned(EVIL)).toBe(true);
  rig.admission.close();
});

test("N-53 outsiders are told apart by their IPv4 address, or by the network of their IPv6 one", () => {
  expect(
    ["::ffff:192.0.2.7", "192.0.2.7", "2001:db8:0:1::9", "2001:0db8::1:2:3:4:5", "::1"].map(sourceOf),
  ).toEqual(["192.0.2.7", "192.0.2.7", "2001:db8:0:1::", "2001:db8:0:1::", "0:0:0:0::"]);
});
