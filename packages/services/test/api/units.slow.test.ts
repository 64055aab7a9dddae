import { type ThreadEntry, threadResponse } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { verifyThread } from "@touchmark/client/light";
import { fromJson, idToText, isRejection, must, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  publicUnits,
  storeKey,
  tokenToText,
  unitDetails,
  unitEvents,
  units,
  unitUsage,
  unitWarranties,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { call, problem, startNode } from "./node.ts";
import { printUnit } from "./print-unit.ts";

test("N-78 a digital thread whose blocks are pruned is paginated and hashes to the unit's head", async () => {
  const node = await startNode();
  const unit = await printUnit(node, 4);
  const { store } = node.loop.executor;
  const height = await node.loop.commit();
  while (store.first < height) store.removeFirst();
  const path = `/v1/units/${idToText("unit", unit)}/thread?limit=2`;
  const chain = { chainId: node.loop.builder.start.chain.chainId, hasher: nativeHasher };
  const items: ThreadEntry[] = [];
  let next: string | undefined = "";
  while (next !== undefined) {
    const { body } = await call(node.url, next === "" ? path : `${path}&after=${next}`);
    const page = fromJson(threadResponse, body);
    if (isRejection(page)) throw new Error(`invalid response: ${page}`);
    expect(page.items.length).toBeLessThanOrEqual(2);
    items.push(...page.items);
    next = page.next;
  }
  expect(items.map((it) => it.disclosed?.event.kind)).toEqual([
    "unit.made",
    ...Array.from({ length: 4 }, () => "unit.noted"),
  ]);
  const { head, seq } = must(node.chain.view.get(units, unit), "the unit");
  expect(items).toHaveLength(seq);
  expect(verifyThread(chain, { head, seq }, items)).toBeUndefined();
});

test("N-78 the digital thread of an unknown unit returns 404", async () => {
  const { url } = await startNode();
  const unknownUnit = idToText("unit", toId("unit", new Uint8Array(20)));
  expect(await problem(call(url, `/v1/units/${unknownUnit}/thread`))).toBe("404 RECORD_NOT_FOUND");
});

test("N-160 in members mode, an anonymous caller gets only digests of private events, and the thread verifies", async () => {
  const node = await startNode({ access: "members" });
  const unit = await printUnit(node, 1);
  const { items } = await new Api({ url: node.url }).thread(unit);
  const seen = items.map(({ kind, disclosed }) => [kind, disclosed !== undefined]);
  expect(seen).toEqual([
    ["unit.made", true],
    ["unit.noted", false],
  ]);
  const stored = new Api({ url: node.url }).proof(storeKey(unitEvents, { unit, seq: 1 }));
  await expect(stored).rejects.toMatchObject({ code: "SIGN_IN_REQUIRED" });
  const thread = must(node.chain.view.get(units, unit), "the unit");
  expect(verifyThread(node.loop.builder.start.chain, thread, items)).toBeUndefined();
});

test("U-23 in members mode, a label opens neither the digital thread nor the details of a restricted passport", async () => {
  const node = await startNode({ access: "members" });
  const [unit, api] = [await printUnit(node, 0, "restricted"), new Api({ url: node.url })];
  expect((await api.proof(storeKey(publicUnits, unit))).value).toBeDefined();
  const denied = { code: "SIGN_IN_REQUIRED" };
  await expect(api.thread(unit)).rejects.toMatchObject(denied);
  for (const space of [unitDetails, unitUsage, unitWarranties])
    await expect(api.proof(storeKey(space, unit))).rejects.toMatchObject(denied);
  expect(await problem(call(node.url, `/v1/units/${idToText("unit", unit)}/maintenance`))).toBe(
    "401 SIGN_IN_REQUIRED",
  );
});

test("PC-5 a malformed token and the token of an unknown batch get the same error, without sign-in", async () => {
  const { url } = await startNode({ access: "members" });
  const unknown = { batch: toId("lot", new Uint8Array(20)), position: 0, secret: new Uint8Array(16) };
  for (const token of [tokenToText(unknown), `piece1${"q".repeat(67)}`])
    expect(await problem(call(url, `/v1/pieces/${token}`))).toBe("404 PIECE_NOT_FOUND");
});
