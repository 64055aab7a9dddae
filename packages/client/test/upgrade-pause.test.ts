import { LEDGER_VERSION_HEADER, UPGRADE_HEADER } from "@touchmark/api";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { Api } from "../src/http/api.ts";
import { readEvents } from "../src/http/events.ts";
import { statusJson } from "./fake-nodes.ts";

/** A node that is down for `downMs` after `stop`. Time passes only while the client sleeps. */
function fakeNode(announced: Record<string, string> = {}, respond = () => Response.json(statusJson(5n))) {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const sleep = (ms: number) => Promise.resolve(void vi.setSystemTime(Date.now() + ms));
  const timer = { sleep, random: () => 0 };
  let backAt = 0;
  const fetch = () => {
    if (Date.now() < backAt) return Promise.reject(new Error("connection refused"));
    const response = respond();
    for (const [name, value] of Object.entries({
      [LEDGER_VERSION_HEADER]: `${LEDGER_VERSION}`,
      ...announced,
    }))
      response.headers.set(name, value);
    return Promise.resolve(response);
  };
  const api = new Api({ url: "http://node", fetch, upgradePause: { timer } });
  /** The result of a read while the node is down, and the seconds that it took. */
  const readWhileDown = async (downMs: number) => {
    const start = Date.now();
    backAt = start + downMs;
    const result = await api.status().then(
      () => "ok",
      (error) => error.code,
    );
    return [result, Math.floor((Date.now() - start) / 1_000)];
  };
  return { api, timer, readWhileDown };
}

test.each([
  ["no upgrade", {}, ["NODE_UNREACHABLE", 0]],
  ["an upgrade in an hour", { [UPGRADE_HEADER]: "3600" }, ["NODE_UNREACHABLE", 0]],
  ["an upgrade that is due", { [UPGRADE_HEADER]: "0" }, ["ok", 50]],
])("N-377 after a node has announced %s, a pause of 50 s gives %j", async (_, headers, expected) => {
  const { api, readWhileDown } = fakeNode(headers);
  await api.status();
  expect(await readWhileDown(50_000)).toEqual(expected);
});

test("N-377 a node that does not come back fails after a minute, and then at once", async () => {
  const { api, readWhileDown } = fakeNode({ [UPGRADE_HEADER]: "0" });
  await api.status();
  expect(await readWhileDown(600_000)).toEqual(["NODE_UNREACHABLE", 60]);
  expect(await readWhileDown(600_000)).toEqual(["NODE_UNREACHABLE", 0]);
});

test.each([
  [1, "CLIENT_OUTDATED"],
  [0, "RESPONSE_MALFORMED"],
  [-1, "CHAIN_OUTDATED"],
])("N-378 an unreadable field from a node that is %i versions ahead gives %s", async (ahead, code) => {
  const { api } = fakeNode({ [LEDGER_VERSION_HEADER]: `${LEDGER_VERSION + ahead}` }, () =>
    Response.json({ ...statusJson(5n), chainId: 1 }),
  );
  await expect(api.status()).rejects.toMatchObject({ code });
});

test("N-378 an unknown event ends the feed once every node runs a later version", async () => {
  const data = JSON.stringify({ cursor: "1.1", height: 1, time: "1", event: { kind: "pay.later" } });
  const respond = vi.fn(
    () => new Response(`data: ${data}\n\n`, { headers: { "content-type": "text/event-stream" } }),
  );
  const nodes = [0, 1].map(() => fakeNode({ [LEDGER_VERSION_HEADER]: `${LEDGER_VERSION + 1}` }, respond));
  const feed = readEvents({ apis: nodes.map((it) => it.api), retryTimer: fakeNode().timer });
  await expect(feed.next()).rejects.toMatchObject({ code: "CLIENT_OUTDATED" });
  expect(respond).toHaveBeenCalledTimes(2);
});

test("N-378 the listener gets only the first report of a later version, and the requests succeed", async () => {
  const reported = [0, -1, 1, 0, 2].map((ahead) => LEDGER_VERSION + ahead);
  const remaining = [...reported];
  const fetch = () => {
    const headers = { [LEDGER_VERSION_HEADER]: `${remaining.shift()}` };
    return Promise.resolve(Response.json(statusJson(5n), { headers }));
  };
  const onLaterVersion = vi.fn();
  const api = new Api({ url: "http://node", fetch, onLaterVersion });

  for (const version of reported) {
    await api.status();
    expect(api.isAhead).toBe(version > LEDGER_VERSION);
  }

  expect(onLaterVersion.mock.calls).toEqual([[{ url: "http://node", version: LEDGER_VERSION + 1 }]]);
});
