import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Envelope } from "@touchmark/api";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { assert, encode, equalBytes, Height, must } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import {
  copyMessages,
  MessageService,
  MessageStore,
  messageRequest,
} from "../../../packages/services/test/messages/support.ts";
import { keyOf } from "../../../packages/state/test/support/parties.ts";
import { MessageWorld, RETENTION } from "./world.ts";

const VALIDATORS = 4;
/** Node 4 is a follower of the validators. Node 5 is a follower that is connected only to node 4. */
const [FOLLOWER, FAR_FOLLOWER] = [4, 5];

function peerKey(node: number): PeerKey {
  const key = keyOf(`node ${node}`);
  assert(isValidatorKey(key), "a peer key");
  return key;
}

class Network extends MessageWorld {
  readonly down = new Set<number>();
  readonly heights = [1, 1, 1, 1, 1, 1];
  private readonly directory = temporaryDirectory();
  private readonly services = this.heights.map((_, node) => this.start(node));

  node(node: number): MessageService {
    return must(this.services[node], "a node");
  }

  pathOf(node: number): string {
    return join(this.directory, `${node}.sqlite`);
  }

  store(node: number, message: Envelope) {
    return this.node(node).serve({ kind: "store", message });
  }

  async inbox(node: number): Promise<readonly Envelope[] | undefined> {
    const response = await this.node(node).serve({ kind: "query", signed: this.query("Mia") });
    return response.kind === "listed" ? response.page.items : undefined;
  }

  start(node: number, freeBytesMin = 0): MessageService {
    const { heights, down } = this;
    const all = heights.map((_, at) => at);
    const isLinked = (other: number) =>
      other !== node && (![node, other].includes(FAR_FOLLOWER) || [node, other].includes(FOLLOWER));
    const service = new MessageService({
      settings: { path: this.pathOf(node), retention: RETENTION, freeBytesMin },
      chain: this.chain,
      ledger: {
        get finalHeight() {
          return Height.of(heights[node] ?? 0);
        },
        waitForHeight: () => Promise.resolve(),
        validators: () => all.slice(0, VALIDATORS).map(peerKey),
      },
      network: {
        peers: async () => all.filter(isLinked).map(peerKey),
        status: async () => ({ isValidator: node < VALIDATORS, isCaughtUp: true }),
        request: async (to, body) => {
          const other = all.findIndex((it) => equalBytes(peerKey(it), to));
          return down.has(other) || down.has(node)
            ? undefined
            : await this.node(other).servePeer(peerKey(node), body);
        },
      },
      now: () => this.ledger.now,
      log: (_, message) => expect.unreachable(message),
    });
    onTestFinished(() => service.close());
    return service;
  }
}

test("MS-5 a node reports only the copies that validators have stored", async () => {
  const network = new Network();
  const message = network.message("Cy", "Mia");
  for (const node of [1, 2, 3]) network.down.add(node);
  expect(await network.store(0, message)).toMatchObject({ copies: { copies: 1, required: 2 } });
  network.down.delete(1);
  expect(await network.store(0, message)).toMatchObject({ copies: { copies: 2, required: 2 } });
  expect(await network.inbox(1)).toEqual([message]);
});

test("MS-5 a validator that was down copies what it missed, once its ledger has caught up", async () => {
  const network = new Network();
  network.down.add(3);
  const sent = Array.from({ length: 70 }, () => network.message("Cy", "Mia"));
  await Promise.all(sent.map((it) => network.store(0, it)));
  network.heights[3] = 0;
  network.down.clear();
  await network.node(3).maintain();
  expect(await network.inbox(3)).toEqual([]);
  network.heights[3] = 1;
  await network.node(3).maintain();
  expect(await network.inbox(3)).toHaveLength(sent.length);
});

test("MS-5 followers relay requests, keep nothing, and cannot ask for copies", async () => {
  const network = new Network();
  const message = network.message("Cy", "Mia");
  expect(await network.store(FAR_FOLLOWER, message)).toMatchObject({ kind: "stored" });
  expect(await network.inbox(FAR_FOLLOWER)).toEqual([message]);
  await network.node(FOLLOWER).maintain();
  expect([FOLLOWER, FAR_FOLLOWER].filter((it) => existsSync(network.pathOf(it)))).toEqual([]);
  const sync = encode(messageRequest, { kind: "sync", after: 0 });
  expect(await network.node(0).servePeer(peerKey(FOLLOWER), sync)).toBeUndefined();
  expect(await network.node(0).servePeer(peerKey(1), sync)).toBeDefined();
  for (let node = 0; node < VALIDATORS; node++) network.down.add(node);
  expect(await network.store(FAR_FOLLOWER, message)).toEqual({
    kind: "refused",
    code: "MAILBOX_UNAVAILABLE",
  });
});

test("MS-5 a node with a nearly full disk refuses messages", async () => {
  const network = new Network();
  const full = network.start(0, Number.MAX_SAFE_INTEGER);
  const response = await full.serve({ kind: "store", message: network.message("Cy", "Mia") });
  expect(response).toEqual({ kind: "refused", code: "MAILBOX_UNAVAILABLE" });
});

test("a backup of a running node has its acknowledged messages", async () => {
  const network = new Network();
  const [message, backup] = [network.message("Cy", "Mia"), join(temporaryDirectory(), "messages.sqlite")];
  await network.store(0, message);
  copyMessages(network.pathOf(0), backup);
  const restored = new MessageStore(backup);
  onTestFinished(() => restored.close());
  expect(restored.after(0, 10).map((it) => it.envelope)).toEqual([message]);
});
