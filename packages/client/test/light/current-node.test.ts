/** N-164: clients with several nodes, in virtual time. Each node's entry holds the height of its state. */
import { Epoch, Height, must } from "@touchmark/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CHAIN, keysOf } from "../../../light/test/signed-chain.ts";
import { CURRENT, HANDOVER, HONEST, KEY, RETIRED, User } from "../../../light/test/trusting-user.ts";
import { Api, ApiError, ClientError, currentNodeApi } from "../../src/index.ts";
import { HEAD_KEY, LightClient, type TrustPoint } from "../../src/light/index.ts";
import { NodeSelector } from "../../src/light/node-selector.ts";

const TRUSTED: TrustPoint = { chainId: CHAIN.chainId, epoch: Epoch.min, validators: keysOf(CURRENT) };
const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const user = new User();

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Behaviour {
  height: number;
  /** The height of every entry except the ledger head. */
  entryHeight?: number;
  /** The height that it writes beside its proofs. */
  claimedHeight?: number;
  signers?: typeof CURRENT;
  delayMs?: number;
  /** The delay of every entry except the ledger head. */
  entryDelayMs?: number;
  /** The HTTP status with which it refuses every entry except the ledger head. */
  entryStatus?: number;
  /** The keys that sign every entry except the ledger head. */
  entrySigners?: typeof CURRENT;
  isDown?: boolean;
  apiKey?: string;
}

class FakeNode extends Api {
  readonly behaviour: Behaviour;
  requests = 0;
  entryReads = 0;

  constructor(behaviour: Behaviour, index: number) {
    const { apiKey } = behaviour;
    super({ url: `https://node-${index}`, credentials: apiKey === undefined ? undefined : { apiKey } });
    this.behaviour = behaviour;
  }

  override async proof(key: Uint8Array) {
    const isEntry = key !== HEAD_KEY;
    this.requests++;
    if (isEntry) this.entryReads++;

    const { isDown, delayMs = 1, entryDelayMs = delayMs } = this.behaviour;
    if (isDown) throw new ClientError("NODE_UNREACHABLE", this.url);
    await new Promise((resolve) => setTimeout(resolve, isEntry ? entryDelayMs : delayMs));

    const { entryStatus: status, entrySigners } = this.behaviour;
    if (isEntry && status !== undefined)
      throw new ApiError({ code: `HTTP_${status}`, status, title: "Refused", detail: "" });

    const { height: headHeight, entryHeight = headHeight, claimedHeight, signers = CURRENT } = this.behaviour;
    const height = isEntry ? entryHeight : headHeight;
    const by = isEntry ? (entrySigners ?? signers) : signers;
    const proof = await user.node({ by, epoch: 0, height, value: `${height}` }).proof(key);
    return { ...proof, height: Height.of(claimedHeight ?? height) };
  }
}

function connect(...behaviours: readonly Behaviour[]) {
  const apis = behaviours.map((it, index) => new FakeNode(it, index));
  const options = { apis, trusted: TRUSTED, light: user.crypto };
  const light = new LightClient(currentNodeApi(options), TRUSTED, user.crypto);
  return { apis, options, light, first: must(apis[0], "a node") };
}

/** Reads the entry, and measures how long that takes. */
async function read(light: LightClient, minHeight = 0) {
  const start = performance.now();
  let ms: number | undefined;
  const reading = light.readEntry(KEY, { minHeight }).then(
    ({ value }) => Number(new TextDecoder().decode(value)),
    (error: ClientError) => error.code,
  );
  void reading.then(() => {
    ms = performance.now() - start;
  });

  while (ms === undefined) await vi.advanceTimersByTimeAsync(10);
  return { result: await reading, ms };
}

test.each<readonly [string, Behaviour]>([
  ["is behind", { height: 10 }],
  ["is down", { height: 20, isDown: true }],
  ["does not respond", { height: 20, delayMs: MINUTE_MS }],
  ["is behind and slow", { height: 10, delayMs: 500 }],
  ["is behind and responds at the last moment", { height: 10, delayMs: 890 }],
  ["claims a height that it has not proven", { height: 10, claimedHeight: 99 }],
  ["proves a height with other keys", { height: 99, signers: RETIRED }],
  ["proves the latest head, and serves older entries", { height: 20, entryHeight: 10 }],
  ["proves the latest head, and serves no entries", { height: 20, entryDelayMs: MINUTE_MS }],
])("N-164 a node that %s costs at most a second, wherever it is listed", async (_, faulty) => {
  const honest = { height: 20 };
  for (const { light } of [connect(faulty, honest), connect(honest, faulty)]) {
    const { result, ms } = await read(light);
    expect(result).toBe(20);
    expect(ms).toBeLessThan(SECOND_MS);
  }
});

test("N-164 attack: a quick false proof does not exclude an honest node that is slow", async () => {
  const { light } = connect({ height: 99, signers: RETIRED }, { height: 20, delayMs: 2 * SECOND_MS });
  expect((await read(light)).result).toBe(20);
});

test("N-164 a current node that needs 850 ms for its first proof beats a quick one that is behind", async () => {
  const { light } = connect({ height: 10 }, { height: 20, delayMs: 850 });
  expect((await read(light)).result).toBe(20);
});

test.each([403, 404, 429, 500])(
  "N-164 a second node's status %i neither fails a slow read nor demotes its node",
  async (entryStatus) => {
    const { apis, first, light } = connect({ height: 20, entryDelayMs: 900 }, { height: 20, entryStatus });

    expect((await read(light)).result).toBe(20);

    first.behaviour.entryDelayMs = 1;
    await read(light);
    expect(apis.map((it) => it.entryReads)).toEqual([2, 1]);
  },
);

test.each([1, 900])(
  "N-164 if the first node fails after %i ms, the second node's error is the result",
  async (entryDelayMs) => {
    const { apis, light } = connect(
      { height: 20, entryStatus: 500, entryDelayMs },
      { height: 20, entryStatus: 404 },
    );

    expect((await read(light)).result).toBe("HTTP_404");
    await read(light);
    expect(apis.map((it) => it.entryReads)).toEqual([1, 2]);
  },
);

test("N-164 attack: a node that forges entries is named in the error, and the next read avoids it", async () => {
  const { first, light } = connect({ height: 20, entrySigners: RETIRED }, { height: 20 });

  const failures = [1, 2].map(() => light.readEntry(KEY).catch((error: unknown) => error));
  await vi.advanceTimersByTimeAsync(SECOND_MS);

  for (const failure of await Promise.all(failures)) expect(failure).toMatchObject({ code: "UNPROVEN" });
  expect(`${await failures[0]}`).toContain(first.url);
  expect((await read(light)).result).toBe(20);
});

test.each([
  ["forges", "UNPROVEN", () => Promise.resolve({ items: [{ ...HANDOVER, validators: keysOf(RETIRED) }] })],
  ["withholds", "UNPROVEN", () => Promise.resolve({ items: [] })],
  [
    "refuses",
    "verified",
    () => Promise.reject(new ApiError({ code: "HTTP_404", status: 404, title: "", detail: "" })),
  ],
])(
  "N-164 attack: a node that %s set changes is demoted, and cannot frame another",
  async (_, expected, lie) => {
    const { apis, options } = connect({ height: 20 }, { height: 20 });
    const honest = must(apis[0], "a node");
    const liar = must(apis[1], "a node");
    for (const api of apis) vi.spyOn(api, "proof").mockImplementation(user.node(HONEST).proof);
    vi.spyOn(honest, "setChanges").mockResolvedValue({ items: [HANDOVER] });
    vi.spyOn(liar, "setChanges").mockImplementation(lie);

    const selector = NodeSelector.of(options);
    const demote = vi.spyOn(selector, "demote");
    const select = vi.spyOn(selector, "select");
    const source = currentNodeApi(options);

    /** Another node is selected by the time that the client verifies the proof. */
    async function verifyProofOf(sender: Api, other: Api): Promise<void> {
      select.mockResolvedValue(sender);
      const proof = await source.proof(KEY);
      select.mockResolvedValue(other);
      await new LightClient(source, new User().trusted, user.crypto).verify(KEY, proof);
    }

    await verifyProofOf(honest, liar);
    expect(demote).not.toHaveBeenCalled();

    const outcome = await verifyProofOf(liar, honest).then(
      () => "verified",
      (error: ClientError) => error.code,
    );
    expect(outcome).toBe(expected);
    expect(new Set(demote.mock.calls.map(([api]) => api.url))).toEqual(new Set([liar.url]));
  },
);

test("N-164 after a rollback, a client reads again once it has accepted a checkpoint", async () => {
  const chain = { height: 20 };
  const { light } = connect(chain, chain);
  await read(light);

  chain.height = 10;
  await vi.advanceTimersByTimeAsync(3 * SECOND_MS);
  expect((await read(light)).result).toBe("STALE");

  await light.acceptCheckpoint(light.fingerprint);
  expect((await read(light)).result).toBe(10);
});

test.each([400, 890])(
  "N-164 attack: a node that delays its proof by %i ms for the next block does not displace the preferred one",
  async (delayMs) => {
    const { apis, first, light } = connect({ height: 20 }, { height: 21, delayMs });
    setTimeout(() => {
      first.behaviour.height = 21;
    }, 300);

    await read(light);

    expect(apis.map((it) => it.entryReads)).toEqual([1, 0]);
  },
);

test("N-164 a long-lived client leaves a node that falls behind, and returns once it has caught up", async () => {
  const other = { height: 20 };
  const { apis, first, light } = connect({ height: 20 }, other);
  await read(light);

  other.height = 30;
  await vi.advanceTimersByTimeAsync(3 * SECOND_MS);
  expect((await read(light)).result).toBe(30);

  first.behaviour.height = 30;
  await vi.advanceTimersByTimeAsync(3 * SECOND_MS);
  await read(light);
  expect(apis.map((it) => it.entryReads)).toEqual([2, 1]);
});

test("N-164 a client reads its own write at once, although its node has not executed it", async () => {
  const other = { height: 20 };
  const { light } = connect({ height: 20 }, other);
  await read(light);

  other.height = 21;
  expect((await read(light, 21)).result).toBe(21);
});

test("N-164 a client does not return to older state after its only current node has failed", async () => {
  const { first, light } = connect({ height: 20 }, { height: 10 });
  await read(light);

  first.behaviour.isDown = true;
  await vi.advanceTimersByTimeAsync(3 * SECOND_MS);
  expect((await read(light)).result).toBe("STALE");
});

test("N-164 a busy client waits for a silent node only once, and asks it at most once a second", async () => {
  const { first, light } = connect({ height: 20, delayMs: MINUTE_MS }, { height: 20 });
  await read(light);

  const seconds = 6;
  for (let count = 0; count < 4 * seconds; count++) {
    await vi.advanceTimersByTimeAsync(SECOND_MS / 4);
    expect((await read(light)).ms).toBeLessThan(10);
  }
  expect(first.requests).toBeLessThanOrEqual(seconds);
});

test("N-164 clients with the same list of nodes share one comparison", async () => {
  const { first, options, light } = connect({ height: 20, isDown: true }, { height: 20 });
  await read(light);
  await read(new LightClient(currentNodeApi(options), TRUSTED, user.crypto));

  expect(first.requests).toBe(1);
});

test.each<readonly [string, readonly Behaviour[], readonly number[]]>([
  ["a single node", [{ height: 10 }], [2]],
  ["an API key for its first node", [{ height: 10, apiKey: "key" }, { height: 20 }], [2, 0]],
])("N-164 a client with %s asks only that node for the head and the entry", async (_, nodes, requests) => {
  const { apis, light } = connect(...nodes);
  await read(light);

  expect(apis.map((it) => it.requests)).toEqual(requests);
});

test("N-164 a client that must read from its first node asks no other", async () => {
  const apis = [new FakeNode({ height: 10 }, 0), new FakeNode({ height: 20 }, 1)];
  const api = currentNodeApi({ apis, trusted: TRUSTED, readsFromFirstNode: true });

  expect((await read(new LightClient(api, TRUSTED, user.crypto))).result).toBe(10);
  expect(apis.map((it) => it.requests)).toEqual([2, 0]);
});

test("N-164 if every node is down, a read fails with the reason", async () => {
  const { light } = connect({ height: 20, isDown: true }, { height: 20, isDown: true });
  expect((await read(light)).result).toBe("NODE_UNREACHABLE");
});

test("N-157 a silent witness delays a read by less than a second", async () => {
  const behaviours = [{ height: 20, delayMs: MINUTE_MS }, { height: 20 }, { height: 20 }];
  const { apis } = connect(...behaviours);
  const trusted = { ...TRUSTED, witnesses: { urls: apis.map((it) => it.url), quorum: 2 } };
  const witnessAt = (url: string) =>
    must(
      apis.find((it) => it.url === url),
      "a witness",
    );

  const { result, ms } = await read(
    new LightClient(connect({ height: 20 }).first, trusted, { ...user.crypto, witnessAt }),
  );

  expect(result).toBe(20);
  expect(ms).toBeLessThan(SECOND_MS);
});
