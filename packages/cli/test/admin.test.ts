import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

/** An admin port that answers with what it was asked, and its file in the user's home. */
async function open(answer: (body: string) => object): Promise<string[]> {
  const heard: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (part: string) => {
      body += part;
    });
    request.once("end", () => {
      heard.push(`${request.headers.authorization} ${body}`);
      response.end(JSON.stringify(answer(body)));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const address = server.address();
  const port = typeof address === "object" ? address?.port : 0;
  mkdirSync(join(user.directory, "config"), { recursive: true });
  writeFileSync(join(user.directory, "config/admin.json"), JSON.stringify({ port, token: "secret" }));
  return heard;
}

const admin = (...argv: readonly string[]) => user.run("admin", ...argv, "--home", user.directory);

test("N-101 each verb is one action, with the token of the node's home", async () => {
  const heard = await open(() => ({ isDone: true, said: "it is done" }));
  const key = "ab".repeat(32);
  const verbs = [
    ["log-level", "debug"],
    ["ban", "192.0.2.7", "--for", "60"],
    ["unban", "192.0.2.7"],
    ["dial", key],
    ["dial", key, "/ip4/192.0.2.7/tcp/1"],
    ["profile"],
    ["stop"],
  ];
  for (const verb of verbs) expect(await admin(...verb)).toMatchObject({ code: EXIT.ok, err: "" });
  expect(heard).toEqual(
    [
      { kind: "logLevel", level: "debug" },
      { kind: "ban", who: "192.0.2.7", seconds: 60 },
      { kind: "unban", who: "192.0.2.7" },
      { kind: "dial", key },
      { kind: "dial", key, address: "/ip4/192.0.2.7/tcp/1" },
      { kind: "profile", seconds: 10 },
      { kind: "stop" },
    ].map((it) => `Bearer secret ${JSON.stringify(it)}`),
  );
});

test("N-101 what the node doesn't do, and a node that doesn't run, are said with what to do", async () => {
  expect(await admin("stop")).toMatchObject({ code: EXIT.unreachable });
  await open((body) =>
    body.includes("unban")
      ? { isDone: false, said: "nothing is held against him" }
      : { code: "BODY_MALFORMED", detail: "level", advice: "look" },
  );
  const refused = await admin("unban", "192.0.2.7");
  expect(refused).toMatchObject({ code: EXIT.refused });
  expect(refused.err).toContain("nothing is held against him");
  expect(await admin("log-level", "loud")).toMatchObject({ code: EXIT.usage });
  expect(await admin("ban", "192.0.2.7", "--for", "never")).toMatchObject({ code: EXIT.usage });
});
