import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { AdminAction } from "../../src/admin/actions.ts";
import { Admin } from "../../src/admin/admin.ts";
import { AdminDoor } from "../../src/admin/admin-door.ts";
import { Admission } from "../../src/p2p/admission.ts";
import type { PeerAddress } from "../../src/p2p/transport.ts";
import { Log } from "../../src/telemetry/log.ts";
import { NodeMetrics } from "../../src/telemetry/node-metrics.ts";
import { keyOf, until } from "../p2p/nodes.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

class Rig {
  readonly lines: string[] = [];
  readonly admitted: (readonly PeerAddress[])[] = [];
  stops = 0;
  readonly log = new Log({
    level: "info",
    format: "json",
    write: (it) => this.lines.push(it),
    now: Date.now,
  });
  readonly admission = new Admission({
    transport: { admit: (peers) => this.admitted.push(peers), peers: [] },
    allowed: [],
    bans: [],
    committee: () => undefined,
    now: Date.now,
    log: this.log,
    metrics: new NodeMetrics(),
  });
  readonly admin = new Admin({
    log: this.log,
    admission: this.admission,
    profilePath: join(directory, "loop.cpuprofile"),
    stop: () => {
      this.stops += 1;
    },
  });

  does(action: AdminAction): boolean {
    return this.admin.perform(action).isDone;
  }
}

test("N-101 the log says more or less as the operator wants, without a restart", () => {
  const rig = new Rig();
  rig.log.say("debug", "one");
  expect(rig.does({ kind: "logLevel", level: "debug" })).toBe(true);
  rig.log.say("debug", "two");
  expect(rig.does({ kind: "logLevel", level: "silent" })).toBe(true);
  rig.log.error("three");
  expect(rig.lines.map((it) => (JSON.parse(it) as { message: string }).message)).toEqual(["two"]);
});

test("N-101 an operator bans, ends bans and dials; what can't be done is said", () => {
  const rig = new Rig();
  const [peer, other] = [keyOf(2), keyOf(3)];
  rig.admission.admit([{ key: peer, addresses: ["/ip4/10.0.0.2/tcp/7701"] }]);
  const who = bytesToHex(peer);
  expect(rig.does({ kind: "ban", who, seconds: 60 })).toBe(true);
  expect(rig.admitted.at(-1)).toEqual([]);
  expect(rig.does({ kind: "dial", key: peer, address: undefined })).toBe(false);
  expect(rig.does({ kind: "unban", who })).toBe(true);
  expect(rig.does({ kind: "unban", who })).toBe(false);
  expect(rig.does({ kind: "ban", who: "everybody", seconds: 60 })).toBe(false);
  const address = "/ip4/10.0.0.9/tcp/7701";
  expect(rig.does({ kind: "dial", key: peer, address })).toBe(true);
  expect(rig.admitted.slice(-2)).toEqual([
    [],
    [{ key: peer, addresses: [address, "/ip4/10.0.0.2/tcp/7701"] }],
  ]);
  expect(rig.does({ kind: "dial", key: peer, address: "10.0.0.9:7701" })).toBe(false);
  expect(rig.does({ kind: "dial", key: other, address })).toBe(false);
  rig.admission.close();
});

test("N-101 a profile is one file, and one is taken at a time; a stop comes behind its answer", async () => {
  const rig = new Rig();
  expect(rig.does({ kind: "profile", seconds: 1 })).toBe(true);
  expect(rig.does({ kind: "profile", seconds: 1 })).toBe(false);
  expect(rig.does({ kind: "stop" })).toBe(true);
  expect(rig.stops).toBe(0);
  await until(() => rig.stops === 1 && existsSync(join(directory, "loop.cpuprofile")));
  expect(JSON.parse(readFileSync(join(directory, "loop.cpuprofile"), "utf8"))).toHaveProperty("nodes");
});

test("N-101 the token is drawn anew each time, for the node's own user alone, and goes with the node", () => {
  const path = join(directory, "admin.json");
  const first = new AdminDoor(path, 7_704);
  const second = new AdminDoor(path, 7_704);
  expect(first.token).toMatch(/^[0-9a-f]{64}$/);
  expect(second.token).not.toBe(first.token);
  expect(JSON.parse(readFileSync(path, "utf8"))).toEqual({ port: 7_704, token: second.token });
  expect(statSync(path).mode & 0o777).toBe(0o600);
  second.close();
  expect(existsSync(path)).toBe(false);
});
