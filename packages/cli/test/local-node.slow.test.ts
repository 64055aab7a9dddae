import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { adminSocketPath } from "@touchmark/client/native";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;
let devnet: string;

beforeEach(async () => {
  user = await new TestUser().start();
  devnet = join(user.directory, "devnet");

  // As `touchmark devnet` saves it in the default home.
  const networks = { devnet: { nodes: [user.url], home: devnet } };
  write(join(user.directory, ".touchmark", "networks.json"), JSON.stringify({ inUse: "devnet", networks }));
  write(join(devnet, "devnet.json"), "{}");
});

afterEach(() => user.stop());

function write(path: string, content: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

/** Creates a node's home. A frozen node accepts connections, and a running one returns the API's responses. */
async function addNode(index: number, state: "stopped" | "frozen" | "running"): Promise<string> {
  const home = join(devnet, `node-${index}`);
  write(join(home, "config", "config.toml"), "");
  if (state === "stopped") return home;

  const respond = async (socket: Socket) => {
    const [line] = await once(socket, "data");
    const response = await fetch(`${user.url}/v1/${JSON.parse(`${line}`).kind}`);
    socket.end(`${JSON.stringify({ result: await response.json() })}\n`);
  };
  const sockets: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket);
    if (state === "running") void respond(socket);
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });

  mkdirSync(dirname(adminSocketPath(home)), { recursive: true });
  await once(server.listen(adminSocketPath(home)), "listening");
  return home;
}

const run = (...argv: readonly string[]) =>
  user.runIn({ env: { TOUCHMARK_NODE: undefined } }, "chain", ...argv);

test.each(["peers", "clocks", "top"])(
  "chain %s finds the devnet by itself, and passes over a frozen node",
  async (verb) => {
    await addNode(0, "frozen");
    const home = await addNode(1, "running");

    expect(await run(verb)).toMatchObject({ code: 0, err: "", out: expect.stringContaining(home) });
  },
);

test("--node selects the API, although a local node runs", async () => {
  await addNode(0, "running");

  expect((await run("peers", "--node", user.url)).out).toContain(`As seen by ${user.url}.`);
});

test("chain validators lists the members while the local node is stopped, and does not call them active", async () => {
  const home = await addNode(0, "stopped");

  const { code, out, err } = await run("validators");

  expect({ code, err }).toEqual({
    code: 0,
    err: `The node in ${home} is not running. Asking the API instead.\n`,
  });
  expect(out).toContain("MEMBER");
  expect(out).toContain("Membership does not show whether a validator runs.");
  expect(out).not.toMatch(/active/i);
});
