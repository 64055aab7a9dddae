import { mkdirSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { adminSocketPath, readLine } from "@touchmark/client/native";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { EXIT } from "../src/index.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

/** Serves a fake admin socket in the user's home and returns the requests that it receives. Undefined is no response. */
async function serveAdminSocket(respond: (body: string) => object | undefined): Promise<string[]> {
  const requests: string[] = [];
  const unanswered: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    void readLine(socket, 1_000).then((line) => {
      requests.push(line);
      const response = respond(line);
      if (response === undefined) unanswered.push(socket);
      else socket.end(`${JSON.stringify(response)}\n`);
    });
  });
  mkdirSync(join(user.directory, "data"), { recursive: true });
  await new Promise<void>((resolve) => server.listen(adminSocketPath(user.directory), resolve));
  onTestFinished(() => {
    for (const socket of unanswered) socket.destroy();
    server.close();
  });
  return requests;
}

const admin = (...argv: readonly string[]) => user.run("node", "admin", ...argv, "--home", user.directory);

test("each admin command sends one request to the socket in the node's home", async () => {
  const requests = await serveAdminSocket(() => ({ result: { ok: true, message: "done" } }));
  const key = "ab".repeat(32);
  const commands = [
    ["log-level", "debug"],
    ["ban", "192.0.2.7", "--for", "1m"],
    ["unban", "192.0.2.7"],
    ["dial", key],
    ["dial", key, "/ip4/192.0.2.7/tcp/1"],
    ["profile"],
    ["stop"],
  ];
  for (const command of commands) expect(await admin(...command)).toMatchObject({ code: EXIT.ok, err: "" });
  expect(requests).toEqual(
    [
      { kind: "logLevel", level: "debug" },
      { kind: "ban", target: "192.0.2.7", seconds: 60 },
      { kind: "unban", target: "192.0.2.7" },
      { kind: "dial", key },
      { kind: "dial", key, address: "/ip4/192.0.2.7/tcp/1" },
      { kind: "profile", seconds: 10 },
      { kind: "stop" },
    ].map((it) => JSON.stringify(it)),
  );
});

test("a failed command and a stopped node are reported with distinct exit codes", async () => {
  expect(await admin("stop")).toMatchObject({ code: EXIT.unreachable });
  await serveAdminSocket((body) =>
    body.includes("unban")
      ? { result: { ok: false, message: "192.0.2.7 has no ban" } }
      : { error: { code: "ADMIN_REQUEST_INVALID", detail: "level" } },
  );
  const failed = await admin("unban", "192.0.2.7");
  expect(failed).toMatchObject({ code: EXIT.refused });
  expect(failed.err).toContain("192.0.2.7 has no ban");
  expect(await admin("log-level", "loud")).toMatchObject({ code: EXIT.usage });
  expect(await admin("ban", "192.0.2.7", "--for", "never")).toMatchObject({ code: EXIT.usage });
});

test("status waits 10 s for a frozen node unless --timeout is given, and points to the doctor", async () => {
  await serveAdminSocket(() => undefined);
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  const shortened = vi.spyOn(AbortSignal, "timeout").mockImplementation(() => timeout(500));
  onTestFinished(() => shortened.mockRestore());

  const { code, err } = await admin("status");

  expect(code).toBe(EXIT.unreachable);
  expect(err).toContain("is running, but is frozen or overloaded: it did not respond within 10 s.");
  expect(err).toContain("touchmark node doctor --home");
  expect((await admin("status", "--timeout", "1m")).err).toContain("within 60 s.");
  expect((await admin("reindex")).err).toContain("within 30 s.");
});

test("status shows why a node is paused, and an unknown estimate", async () => {
  const disks = [{ name: "data", path: "/data", sizeBytes: 8e9, freeBytes: 5e7, freeInodes: 900 }];
  await serveAdminSocket(() => ({ result: { ok: true, paused: "the disk is full", disks } }));
  const { out } = await admin("status");
  expect(out).toMatch(/^paused +the disk is full$/m);
  expect(out).toMatch(/^data +\/data +\S+ G\w+ +\S+ M\w+ +900 +unknown$/m);
  expect(JSON.parse((await admin("status", "--json")).out)).toEqual({ paused: "the disk is full", disks });
});

const PROGRESS = {
  height: 12,
  view: 3,
  leader: "Acme (1f2e3d4c)",
  viewTimeoutMs: 2_000,
  phase: "prepare",
  waitingFor: "a quorum of PREPARE votes",
  missing: ["Bolt (2a2a2a2a)", "Core (3b3b3b3b)"],
  missingComplaints: [],
};

test("N-1006 status shows a stuck height with its phase, missing validators, view, leader and timeout", async () => {
  const progress = { ...PROGRESS, stuckSeconds: 23 };
  await serveAdminSocket(() => ({ result: { ok: true, progress, quorumMargin: -1 } }));

  const { out } = await admin("status");

  expect(out.replaceAll(/ +/g, " ").split("\n").slice(0, 8)).toEqual([
    "state running, but without a quorum: too few validators vote to make a block",
    "stuckHeight 12, for 23 s",
    "phase prepare: waiting for a quorum of PREPARE votes",
    "missing Bolt (2a2a2a2a)",
    " Core (3b3b3b3b)",
    "view 3",
    "leader Acme (1f2e3d4c)",
    "viewTimeout 2 s",
  ]);
});

test("N-1006 status blames no validator for a block in flight, and shows a wrong clock", async () => {
  const result = { ok: true, progress: PROGRESS, quorumMargin: 0, clockFault: "the clock is 1 h ahead" };
  await serveAdminSocket(() => ({ result }));

  const { out } = await admin("status");

  expect(out).toMatch(/^state +running\nclockFault +the clock is 1 h ahead\nview +3$/m);
  expect(out).not.toContain("Bolt");
});
