import { Amount, idToText, toId } from "@touchmark/core";
import { claimDigest, type Op } from "@touchmark/state";
import { expect, test } from "vitest";
import { type ChainBuilder, digestOf } from "../test-chain.ts";
import { advanceTime, call, problem, startNode } from "./node.ts";

const SALT = digestOf("salt");

function claimOf(builder: ChainBuilder, designer: "Ada" | "Ben", text: string): Op {
  const content = { contentDigest: digestOf(text), salt: SALT };
  return { kind: "design.claim", claim: claimDigest(builder.start.chain, builder.idOf(designer), content) };
}

function designOf(builder: ChainBuilder, designer: "Ada" | "Ben", text: string): Op {
  return {
    kind: "design.register",
    ...{ contentDigest: digestOf(text), salt: SALT, mediaType: "model/3mf", metaDigest: digestOf("meta") },
    ...{ processDigest: undefined, requiredSteps: [], policy: "open", termsCode: "TM-1" },
    ...{
      termsDigest: digestOf("terms"),
      authors: [{ payee: builder.idOf(designer), bps: 10_000 }],
      parents: [],
    },
    ...{ remix: "none", remixBps: 0, remixFloor: Amount.of(0), currency: "EUR", price: Amount.of(5) },
    ...{ characteristics: [] },
  };
}

/** Starts a node with three designs by Ada and one by Ben. */
async function startWithDesigns() {
  const node = await startNode();
  const { loop } = node;
  const { builder } = loop;
  const send = (designer: string, ops: readonly Op[]) =>
    loop.commit([builder.transaction(designer, ops, builder.nextTime)]);
  const works = [
    ["Ada", "one"],
    ["Ada", "two"],
    ["Ada", "three"],
    ["Ben", "four"],
  ] as const;
  const designers = ["Ada", "Ben"].map((it) => builder.idOf(it));
  await send(
    "Reg",
    designers.map((participant) => {
      return { kind: "participant.grant", participant, role: "designer", until: undefined } as const;
    }),
  );
  for (const [designer, text] of works) await send(designer, [claimOf(builder, designer, text)]);
  await advanceTime(loop, 3);
  for (const [designer, text] of works) await send(designer, [designOf(builder, designer, text)]);
  return node;
}

/** Fetches every page of a list. */
async function listAll(url: string, path: string): Promise<readonly { readonly id: string }[]> {
  const items: { readonly id: string }[] = [];
  for (let next = ""; ;) {
    const { body } = await call(url, `${path}&limit=2${next}`);
    items.push(...(body["items"] as typeof items));
    if (typeof body["next"] !== "string") return items;
    next = `&after=${body["next"]}`;
  }
}

test("N-48 entities are paginated and can be filtered by linked id and status", async () => {
  const { loop, url } = await startWithDesigns();
  const { builder } = loop;
  const [ada, ben] = ["Ada", "Ben"].map((it) => idToText("acct", builder.idOf(it)));
  expect(await listAll(url, "/v1/versions?")).toHaveLength(4);
  const adaVersions = await listAll(url, `/v1/versions?of=${ada}`);
  expect(adaVersions).toHaveLength(3);
  const [benDesign] = await listAll(url, `/v1/designs?of=${ben}`);
  const [version] = await listAll(url, `/v1/versions?of=${benDesign?.id}`);
  const { body } = await call(url, `/v1/versions/${version?.id}`);
  expect(body).toMatchObject({
    id: version?.id,
    record: { design: benDesign?.id, price: 5, status: "LIVE" },
  });
  expect(await listAll(url, `/v1/versions?of=${ben}&status=LIVE`)).toEqual([version]);
  expect(await listAll(url, `/v1/versions?of=${ben}&status=RETIRED`)).toEqual([]);
  expect(await listAll(url, `/v1/orders?of=${ben}`)).toEqual([]);
});

test("N-48 seals can be read and listed", async () => {
  const { loop, url } = await startNode();
  const { builder } = loop;
  const [issuer, verifier] = [builder.idOf("Iss"), builder.idOf("Att")];
  const chip = { kind: "attested", verifiers: [verifier], threshold: 1, binder: issuer } as const;
  const op = { kind: "seal.provision", uid: SALT.slice(0, 7), chip, response: undefined } as const;
  await loop.commit([builder.transaction("Iss", [op], builder.nextTime)]);
  const [seal, ...others] = await listAll(url, `/v1/seals?of=${idToText("acct", issuer)}&status=PROVISIONED`);
  expect(others).toEqual([]);
  const { body } = await call(url, `/v1/seals/${seal?.id}`);
  expect(body).toMatchObject({ id: seal?.id, record: { issuer: idToText("acct", issuer), counter: 0 } });
  expect(await listAll(url, "/v1/seals?status=ACTIVE")).toEqual([]);
});

test("N-48 unknown ids, invalid filters and invalid cursors are rejected", async () => {
  const { url } = await startNode();
  const unknownUnit = idToText("unit", toId("unit", new Uint8Array(20)));
  expect(await problem(call(url, `/v1/units/${unknownUnit}`))).toBe("404 RECORD_NOT_FOUND");
  expect(await problem(call(url, `/v1/units?of=${unknownUnit.slice(0, -1)}q`))).toBe("400 PARAMETER_INVALID");
  expect(await problem(call(url, `/v1/units?of=${unknownUnit}&after=00`))).toBe("400 PARAMETER_INVALID");
  expect((await call(url, `/v1/units?of=${unknownUnit}`)).body).toEqual({ items: [] });
});
