import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { PeerManager } from "@touchmark/node/p2p/peer-manager";
import type { PeerAddress } from "@touchmark/node/p2p/transport";
import { NodeError } from "@touchmark/node/runtime/errors";
import { Log } from "@touchmark/node/telemetry/log";
import { NodeMetrics } from "@touchmark/node/telemetry/node-metrics";
import { afterEach, beforeEach, expect, test } from "vitest";
import { keyOf, until } from "../../../node/test/p2p/nodes.ts";
import {
  Admin,
  type AdminCommand,
  callRunningNode,
  listenOnAdminSocket,
} from "../../src/admin/admin-server.ts";
import { recordProgress } from "../program/progress.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

class Fixture {
  readonly lines: string[] = [];
  readonly admitted: (readonly PeerAddress[])[] = [];
  stops = 0;
  readonly log = new Log({
    level: "info",
    format: "json",
    write: (it) => this.lines.push(it),
    now: Date.now,
  });
  readonly peers = new PeerManager({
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
    peers: this.peers,
    profilePath: join(directory, "loop.cpuprofile"),
    stop: () => {
      this.stops += 1;
    },
  });

  succeeds(command: AdminCommand): boolean {
    return this.admin.execute(command).ok;
  }
}

test("the log level changes without a restart", () => {
  const fixture = new Fixture();
  fixture.log.debug("one");
  expect(fixture.succeeds({ kind: "logLevel", level: "debug" })).toBe(true);
  fixture.log.debug("two");
  expect(fixture.succeeds({ kind: "logLevel", level: "silent" })).toBe(true);
  fixture.log.error("three");
  expect(fixture.lines.map((it) => (JSON.parse(it) as { message: string }).message)).toEqual(["two"]);
});

test("ban, unban and dial succeed or report why they failed", () => {
  const fixture = new Fixture();
  const [peer, other] = [keyOf(2), keyOf(3)];
  fixture.peers.admit([{ key: peer, addresses: ["/ip4/10.0.0.2/tcp/7701"] }]);
  const target = bytesToHex(peer);
  expect(fixture.succeeds({ kind: "ban", target, seconds: 60 })).toBe(true);
  expect(fixture.admitted.at(-1)).toEqual([]);
  expect(fixture.succeeds({ kind: "dial", key: peer, address: undefined })).toBe(false);
  expect(fixture.succeeds({ kind: "unban", target })).toBe(true);
  expect(fixture.succeeds({ kind: "unban", target })).toBe(false);
  expect(fixture.succeeds({ kind: "ban", target: "not-an-address", seconds: 60 })).toBe(false);
  const address = "/ip4/10.0.0.9/tcp/7701";
  expect(fixture.succeeds({ kind: "dial", key: peer, address })).toBe(true);
  expect(fixture.admitted.slice(-2)).toEqual([
    [],
    [{ key: peer, addresses: [address, "/ip4/10.0.0.2/tcp/7701"] }],
  ]);
  expect(fixture.succeeds({ kind: "dial", key: peer, address: "10.0.0.9:7701" })).toBe(false);
  expect(fixture.succeeds({ kind: "dial", key: other, address })).toBe(false);
  fixture.peers.close();
});

test("only one profile runs at a time, and stop takes effect after the response", async () => {
  const fixture = new Fixture();
  expect(fixture.succeeds({ kind: "profile", seconds: 1 })).toBe(true);
  expect(fixture.succeeds({ kind: "profile", seconds: 1 })).toBe(false);
  expect(fixture.succeeds({ kind: "stop" })).toBe(true);
  expect(fixture.stops).toBe(0);
  await until(() => fixture.stops === 1 && existsSync(join(directory, "loop.cpuprofile")));
  expect(JSON.parse(readFileSync(join(directory, "loop.cpuprofile"), "utf8"))).toHaveProperty("nodes");
});

test("the admin socket is private to its user, returns results and errors, and is removed on close", async () => {
  const { adminSocket, data } = homePaths(directory);
  const dump = () => callRunningNode(directory, { kind: "dump" });
  mkdirSync(data);
  expect(await dump()).toBeUndefined();
  const listener = await listenOnAdminSocket(adminSocket, (request) =>
    request.kind === "backup"
      ? Promise.reject(new NodeError("DESTINATION_EXISTS", { at: request.to }))
      : Promise.resolve({ height: 7 }),
  );
  expect(statSync(adminSocket).mode & 0o777).toBe(0o600);
  expect(await dump()).toEqual({ height: 7 });
  await expect(callRunningNode(directory, { kind: "backup", to: "/srv/backup" })).rejects.toMatchObject({
    code: "DESTINATION_EXISTS",
    at: "/srv/backup",
  });
  await listener.close();
  expect(existsSync(adminSocket)).toBe(false);
  expect(await dump()).toBeUndefined();
});

test("the admin socket rejects unknown, out-of-range and oversized requests", async () => {
  const { adminSocket, data } = homePaths(directory);
  mkdirSync(data);
  const listener = await listenOnAdminSocket(adminSocket, () => Promise.resolve("executed"));
  for (const request of [
    { kind: "reboot" },
    { kind: "profile", seconds: 100_000 },
    { kind: "ban", target: "x".repeat(10_000), seconds: 1 },
  ])
    await expect(callRunningNode(directory, request)).rejects.toMatchObject({
      code: "ADMIN_REQUEST_INVALID",
    });
  await listener.close();
});

test("N-730 a command receives the progress of a running node before its result", async () => {
  const [{ data, adminSocket }, lines] = [homePaths(directory), recordProgress()];
  mkdirSync(data);
  const listener = await listenOnAdminSocket(adminSocket, async (_, progress) => {
    progress("Copying: 1");
    await until(() => lines.length > 0);
    progress("Copying: 2");
    return { height: 7 };
  });
  expect(await callRunningNode(directory, { kind: "backup", to: "copy" })).toEqual({ height: 7 });
  expect(lines).toEqual(["Copying: 1", "Copying: 2"]);
  await listener.close();
});
