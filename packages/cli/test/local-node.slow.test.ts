import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { adminSocketPath } from "@touchmark/client/native";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { genesisNamed } from "../../../test/support/genesis-json.ts";
import { TestUser } from "./support/test-io.ts";

let user: TestUser;
let devnet: string;
/** The kinds of the admin requests that the nodes have answered. */
let answered: string[];

beforeEach(async () => {
  user = await new TestUser().start();
  devnet = join(user.directory, "devnet");
  answered = [];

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

/** Creates a node's home. A frozen node accepts connections, and a running one returns the API's responses. An old one knows only the overview. */
async function addNode(
  index: number,
  state: "stopped" | "frozen" | "running" | "old",
  home = join(devnet, `node-${index}`),
): Promise<string> {
  write(join(home, "config", "config.toml"), "");
  if (state === "stopped") return home;

  const respond = async (socket: Socket) => {
    const [line] = await once(socket, "data");
    const { kind } = JSON.parse(`${line}`);
    answered.push(kind);
    const response = await fetch(`${user.url}/v1/${kind}`);
    const isUnknown = state === "old" && kind !== "overview";
    const body = isUnknown ? { error: { code: "ADMIN_REQUEST_INVALID" } } : { result: await response.json() };
    socket.end(`${JSON.stringify(body)}\n`);
  };
  const sockets: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket);
    if (state !== "frozen") void respond(socket);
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

test("chain top reads a local node again after the doctor, so that the table is as recent as the warnings", async () => {
  await addNode(0, "running");

  await run("top");

  expect(answered).toEqual(["overview", "overview"]);
});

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

/** Makes a network without a directory the one in use. The default home is a node of the chain "local". */
async function useNetwork(genesis: unknown): Promise<string> {
  const home = await addNode(0, "running", join(user.directory, ".touchmark"));
  write(join(home, "config", "genesis.json"), JSON.stringify(genesisNamed("local")));

  const networks = { saved: { nodes: [user.url], genesis } };
  write(join(home, "networks.json"), JSON.stringify({ inUse: "saved", networks }));
  return home;
}

test.each(["peers", "clocks", "top"])(
  "chain %s reads a local node only if it runs the chain in use",
  async (verb) => {
    const home = await useNetwork(genesisNamed("local"));
    expect((await run(verb)).out).toContain(home);

    write(join(home, "config", "genesis.json"), JSON.stringify(genesisNamed("other")));
    expect(await run(verb)).toMatchObject({ code: 0, err: "", out: expect.stringContaining(user.url) });
  },
);

test("a saved network without a genesis is not assumed to be the local node's chain", async () => {
  await useNetwork(undefined);

  expect((await run("peers")).out).toContain(`As seen by ${user.url}.`);
});

test("chain validators does not wait for a frozen local node to time out", async () => {
  const home = await addNode(0, "frozen");

  const { code, out, err } = await run("validators");

  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out).toContain(`The node in ${home} was slower than the API.`);
});

test("chain top asks the ranked nodes, and so does not ask a frozen first node for its overview", async () => {
  const paths: unknown[] = [];
  const frozen = createHttpServer((request) => paths.push(request.url));
  onTestFinished(() => {
    frozen.closeAllConnections();
    frozen.close();
  });
  await once(frozen.listen(0, "127.0.0.1"), "listening");
  const address = frozen.address();
  const url = `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;

  const { out } = await run("top", "--node", url, "--node", user.url);

  expect(out).toContain(user.url);
  expect(paths[0]).toBe("/v1/status");
});

test("chain peers says that a local node of an older release lacks the request", async () => {
  const home = await addNode(0, "old");

  expect(await run("peers")).toMatchObject({
    code: 0,
    err: `The node in ${home} runs an older release, whose admin socket does not report its peers. Asking the API instead.\n`,
  });
});

test("chain validators does not ask for --as if the user has passed it", async () => {
  await user.run("key", "create", "operator", "--insecure-plain-keys");

  const { out } = await run("validators", "--as", "operator");

  expect(out).toContain("or the node runs an older release");
  expect(out).not.toContain("pass --as");
});
