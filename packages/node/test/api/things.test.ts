import { Amount, idToText, toId } from "@touchmark/core";
import { claimDigest, type Op } from "@touchmark/state";
import { expect, test } from "vitest";
import { digestOf, type Maker } from "../execution/world.ts";
import { call, pass, problem, startNode } from "./node.ts";

const SALT = digestOf("salt");

function claimOf(maker: Maker, by: "Ada" | "Ben", text: string): Op {
  const content = { contentDigest: digestOf(text), salt: SALT };
  return { kind: "design.claim", claim: claimDigest(maker.start.chain, maker.idOf(by), content) };
}

function designOf(maker: Maker, by: "Ada" | "Ben", text: string): Op {
  return {
    kind: "design.register",
    ...{ contentDigest: digestOf(text), salt: SALT, mediaType: "model/3mf", metaDigest: digestOf("meta") },
    ...{ processDigest: undefined, requiredSteps: [], policy: "open", termsCode: "TM-1" },
    ...{ termsDigest: digestOf("terms"), authors: [{ payee: maker.idOf(by), bps: 10_000 }], parents: [] },
    ...{ remix: "none", remixBps: 0, remixFloor: Amount.of(0), currency: "EUR", price: Amount.of(5) },
    ...{ materials: [], characteristics: [] },
  };
}

/** Three designs of Ada and one of Ben. */
async function startStudio() {
  const node = await startNode();
  const { loop } = node;
  const { maker } = loop;
  const send = (by: string, ops: readonly Op[]) => loop.seal([maker.transaction(by, ops, maker.nextTime)]);
  const works = [
    ["Ada", "one"],
    ["Ada", "two"],
    ["Ada", "three"],
    ["Ben", "four"],
  ] as const;
  const designers = ["Ada", "Ben"].map((it) => maker.idOf(it));
  await send(
    "Reg",
    designers.map((participant) => {
      return { kind: "participant.grant", participant, role: "designer", until: undefined } as const;
    }),
  );
  for (const [by, text] of works) await send(by, [claimOf(maker, by, text)]);
  await pass(loop, 3);
  for (const [by, text] of works) await send(by, [designOf(maker, by, text)]);
  return node;
}

/** Every item of a list, page by page. */
async function listed(url: string, path: string): Promise<readonly { readonly id: string }[]> {
  const items: { readonly id: string }[] = [];
  for (let next = ""; ; ) {
    const { body } = await call(url, `${path}&limit=2${next}`);
    items.push(...(body["items"] as typeof items));
    if (typeof body["next"] !== "string") return items;
    next = `&after=${body["next"]}`;
  }
}

test("N-48 things are listed page by page: all of them, somebody's, those of another thing, those with a status", async () => {
  const { loop, url } = await startStudio();
  const { maker } = loop;
  const [ada, ben] = ["Ada", "Ben"].map((it) => idToText("acct", maker.idOf(it)));
  expect(await listed(url, "/v1/versions?")).toHaveLength(4);
  const hers = await listed(url, `/v1/versions?of=${ada}`);
  expect(hers).toHaveLength(3);
  const [his] = await listed(url, `/v1/designs?of=${ben}`);
  const [version] = await listed(url, `/v1/versions?of=${his?.id}`);
  const { body } = await call(url, `/v1/versions/${version?.id}`);
  expect(body).toMatchObject({ id: version?.id, record: { design: his?.id, price: 5, status: "LIVE" } });
  expect(await listed(url, `/v1/versions?of=${ben}&status=LIVE`)).toEqual([version]);
  expect(await listed(url, `/v1/versions?of=${ben}&status=RETIRED`)).toEqual([]);
  expect(await listed(url, `/v1/orders?of=${ben}`)).toEqual([]);
});

test("N-48 seals are read and listed like everything else", async () => {
  const { loop, url } = await startNode();
  const { maker } = loop;
  const [issuer, verifier] = [maker.idOf("Iss"), maker.idOf("Att")];
  const chip = { kind: "attested", verifiers: [verifier], threshold: 1, binder: issuer } as const;
  const op = { kind: "seal.provision", uid: SALT.slice(0, 7), chip, answer: undefined } as const;
  await loop.seal([maker.transaction("Iss", [op], maker.nextTime)]);
  const [seal, ...others] = await listed(url, `/v1/seals?of=${idToText("acct", issuer)}&status=PROVISIONED`);
  expect(others).toEqual([]);
  const { body } = await call(url, `/v1/seals/${seal?.id}`);
  expect(body).toMatchObject({ id: seal?.id, record: { issuer: idToText("acct", issuer), counter: 0 } });
  expect(await listed(url, "/v1/seals?status=ACTIVE")).toEqual([]);
});

test("N-48 a list says what is wrong with what it was asked", async () => {
  const { url } = await startNode();
  const nobody = idToText("unit", toId("unit", new Uint8Array(20)));
  expect(await problem(call(url, `/v1/units/${nobody}`))).toBe("404 RECORD_UNKNOWN");
  expect(await problem(call(url, `/v1/units?of=${nobody.slice(0, -1)}q`))).toBe("400 PARAMETER_INVALID");
  expect(await problem(call(url, `/v1/units?of=${nobody}&after=00`))).toBe("400 PARAMETER_INVALID");
  expect((await call(url, `/v1/units?of=${nobody}`)).body).toEqual({ items: [] });
});
