import { getPiece, urlOf } from "@touchmark/api";
import { encryptSerials } from "@touchmark/client/files";
import { must, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { files, PieceTree, piecePlaces, pieceSecret, pieceSeeds, tokenToText } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { valueAt } from "../../../../test/support/unknown-values.ts";
import { digestOf } from "../../../node/test/execution/test-chain.ts";
import { LocalCopies } from "../../src/files/local-copies.ts";
import { contentOf } from "../files/fixtures.ts";
import { TestClock } from "../scheduling/test-clock.ts";
import { call, startNode, type TestNode } from "./node.ts";

const BATCHES = 5;
const REQUESTS = 100;
const PATIENCE = { timeout: 30_000 };

function from(address: string): RequestInit {
  return { headers: { "x-forwarded-for": address } };
}

/** The scheduler's clock stands still, so no turn expires on a slow host. */
async function startStillNode() {
  const node = await startNode({
    access: "members",
    clock: new TestClock(),
    proxies: ["127.0.0.1"],
    hosts: ["127.0.0.1"],
  });
  const started = vi.spyOn(node.server.service.authenticator, "authenticate");
  onTestFinished(() => void vi.restoreAllMocks());
  const untilStarted = (count: number) =>
    vi.waitFor(() => expect(started).toHaveBeenCalledTimes(count), PATIENCE);
  return { node, untilStarted };
}

/** Adds batches whose serial numbers are a list. Returns the path of one piece of each, and the size of a list. */
async function addListedBatches({ chain, server }: TestNode) {
  const [records, paths] = [new Map<string, unknown>(), [] as string[]];
  let size = 0;
  for (let at = 0; at < BATCHES; at++) {
    const [seed, id] = [digestOf(`seed ${at}`), new Uint8Array(20).fill(at + 1)];
    const [batch, file, maker] = [toId("lot", id), toId("file", id), toId("acct", id)];
    const bytes = await encryptSerials(nativeHasher, seed, ["A", "B"]);
    await server.service.files.uploads.receive({ id: file, ...contentOf(bytes) }, 0, bytes);
    size = bytes.length;
    const keyOf = (space: { readonly name: string }) => `${space.name} ${at + 1}`;
    records.set(keyOf(files), contentOf(bytes));
    records.set(keyOf(pieceSeeds), { seed, root: seed, maker, count: 2, serials: { kind: "list", file } });
    records.set(keyOf(piecePlaces), [{ first: 0, lot: batch, status: "IN_LOT" }]);
    const token = tokenToText({ batch, position: 0, secret: pieceSecret(nativeHasher, seed, 0) });
    paths.push(urlOf(getPiece, { token }));
  }
  const get = chain.view.get.bind(chain.view);
  vi.spyOn(chain.view, "get").mockImplementation((space, key) => {
    const id = valueAt(key, "batch") ?? key;
    const planted = id instanceof Uint8Array ? records.get(`${space.name} ${id[0]}`) : undefined;
    return planted ?? get(space, key);
  });
  return { paths, size };
}

test.each([
  ["one remote address", () => from("192.0.2.1")],
  ["many remote addresses", (at: number) => from(`192.0.2.${at + 1}`)],
  ["a local client", () => ({})],
])("N-100 attack: %s cannot make a node hold more than one list of serial numbers", async (_who, initOf) => {
  const { node, untilStarted } = await startStillNode();
  const { paths, size } = await addListedBatches(node);
  const disk = Promise.withResolvers<void>();
  const { read } = LocalCopies.prototype;
  const { slice } = PieceTree.prototype;
  const trees = new Set<PieceTree>();
  const bytes = { read: 0, heldMax: 0 };
  vi.spyOn(LocalCopies.prototype, "read").mockImplementation(async function* (this: LocalCopies, file) {
    bytes.read += file.size;
    bytes.heldMax = Math.max(bytes.heldMax, bytes.read - trees.size * size);
    await disk.promise;
    yield* read.call(this, file);
  });
  vi.spyOn(PieceTree.prototype, "slice").mockImplementation(function (this: PieceTree, ...range) {
    trees.add(this);
    return slice.apply(this, range);
  });
  const responses = Array.from({ length: REQUESTS }, (_, at) =>
    call(node.url, must(paths[at % BATCHES], "a path"), initOf(at)),
  );
  await untilStarted(REQUESTS);
  disk.resolve();
  for (const it of await Promise.all(responses))
    expect(it).toMatchObject({ status: 200, body: { serial: "A" } });
  expect(bytes).toEqual({ read: BATCHES * size, heldMax: size });
});

test("N-100 attack: a caller has at most 32 handlers in progress, and a full group still serves other callers", async () => {
  const { node, untilStarted } = await startStillNode();
  const consensus = Promise.withResolvers<void>();
  const view = vi.fn(async () => {
    await consensus.promise;
    return node.loop.currentView();
  });

  // Only the routes get this link, because the node's timers also ask for views.
  const { service } = node.server;
  const blockedLink = Object.create(service.link, { view: { value: view } });
  vi.spyOn(service, "link", "get").mockReturnValue(blockedLink);

  const responses: Promise<{ readonly status: number }>[] = [];
  for (const [at, handlers] of [32, 64, 66].entries()) {
    for (let sent = 0; sent < REQUESTS; sent++)
      responses.push(call(node.url, "/v1/auth/challenge", from(`192.0.2.${at + 1}`)));
    await untilStarted(responses.length);
    await vi.waitFor(() => expect(view).toHaveBeenCalledTimes(handlers), PATIENCE);
  }
  consensus.resolve();
  for (const { status } of await Promise.all(responses)) expect(status).toBe(200);
});
