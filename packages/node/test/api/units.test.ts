import { Api, type ThreadItem, threadResponse, verifyThread } from "@touchmark/client";
import {
  Amount,
  DAY,
  fromJson,
  Height,
  type Id,
  idToText,
  isRejection,
  must,
  Nanos,
  toId,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { claimDigest, type Op, possessionDigest, units } from "@touchmark/state";
import { expect, test } from "vitest";
import { type ChainBuilder, digestOf, keyOf, signerOf } from "../execution/test-chain.ts";
import { advanceTime, call, problem, startNode, type TestNode } from "./node.ts";

const [contentDigest, salt] = [digestOf("bracket"), digestOf("salt")];

function versionOf(builder: ChainBuilder): Op {
  return {
    kind: "design.register",
    ...{
      contentDigest,
      salt,
      mediaType: "model/3mf",
      metaDigest: digestOf("meta"),
      processDigest: undefined,
    },
    ...{ requiredSteps: [], policy: "open", termsCode: "TM-1", termsDigest: digestOf("terms") },
    ...{ authors: [{ payee: builder.idOf("Ada"), bps: 10_000 }], parents: [], remix: "none", remixBps: 0 },
    ...{ remixFloor: Amount.of(0), currency: "EUR", price: Amount.of(5), materials: [], characteristics: [] },
  };
}

function printerOf(builder: ChainBuilder): Op {
  const owner = builder.idOf("Ben");
  const key = keyOf("printer");
  const proof = signerOf("printer").sign(possessionDigest(builder.start.chain, "machine", key, owner));
  const name = { model: "P400", serial: "A1", site: "", region: "", tags: [] };
  return { kind: "machine.register", type: "fabricator", ...name, key, proof, parent: undefined };
}

/** Ada registers a design. Ben prints one unit for stock and adds `notes` notes to it. */
export async function printUnit({ loop, chain }: TestNode, notes: number): Promise<Id<"unit">> {
  const { builder } = loop;
  const send = async (sender: string, ...ops: readonly Op[]) => {
    const height = await loop.commit([builder.transaction(sender, ops, builder.nextTime)]);
    return [...chain.events(Height.of(height))].map((it) => it.event);
  };
  const idIn = (events: Awaited<ReturnType<typeof send>>, field: string) => {
    const found = must(
      events.map((it) => it[field]).find((it) => it instanceof Uint8Array),
      field,
    );
    return found;
  };
  const roles = [
    { participant: builder.idOf("Ada"), role: "designer", until: undefined },
    { participant: builder.idOf("Ben"), role: "maker", until: undefined },
  ] as const;
  await send("Reg", ...roles.map((it) => ({ kind: "participant.grant", ...it }) as const));
  const claim = claimDigest(builder.start.chain, builder.idOf("Ada"), { contentDigest, salt });
  await send("Ada", { kind: "design.claim", claim });
  await advanceTime(loop, 2);
  const version = toId("vers", idIn(await send("Ada", versionOf(builder)), "version"));
  const machine = toId("mach", idIn(await send("Ben", printerOf(builder)), "machine"));
  const purpose = {
    kind: "stock",
    version,
    kit: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  } as const;
  const dueBy = Nanos.of(builder.nextTime + DAY);
  const plan = { purpose, machine, lots: [], qty: 1, settingsDigest: digestOf("settings"), dueBy };
  const job = toId("job", idIn(await send("Ben", { kind: "job.open", ...plan }), "job"));
  const output = [{ serial: "B-1", fingerprints: [], bestBefore: undefined }];
  const produced = await send(
    "printer",
    { kind: "job.start", job, content: contentDigest },
    { kind: "job.produce", job, units: output, scrap: 0, consumed: [] },
  );
  const unit = toId("unit", idIn(produced, "unit"));
  for (let i = 0; i < notes; i++) {
    const digest = digestOf(`note ${i}`);
    await send("Ben", { kind: "unit.note", unit, digest, corrects: undefined });
  }
  return unit;
}

test("N-78 a unit's digital thread is paginated and hashes to the head in the unit's record", async () => {
  const node = await startNode();
  const unit = await printUnit(node, 4);
  const path = `/v1/units/${idToText("unit", unit)}/thread?limit=2`;
  const chain = { chainId: node.loop.builder.start.chain.chainId, hasher: nativeHasher };
  const items: ThreadItem[] = [];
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
  const thread = must(node.chain.view.get(units, unit), "the unit");
  expect(verifyThread(node.loop.builder.start.chain, thread, items)).toBeUndefined();
});
