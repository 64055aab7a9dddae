/** Two chains differ only in what Mia does with goods. Their former holders have kept every label. */
import { beforeAll, expect, test } from "vitest";
import { onFileFinished } from "../../../packages/node/test/execution/threads.ts";
import { compare } from "./compare.ts";
import { World } from "./world.ts";

const afterFile = onFileFinished();
const worlds: World[] = [];

beforeAll(async () => {
  for (const variant of [1, 2] as const)
    worlds.push(await World.build(variant, afterFile, "former-holders.story"));
});

test.each([
  ["formerSupplier", ["boards", "box", "powder", "powderStock"]],
  ["formerCustomer", ["boards", "box", "delivered", "lent", "offered", "reissued", "returned"]],
] as const)(
  "N-870 PC-9 a %s learns nothing about later use, scrap, resale and corrections",
  async (reader, lots) => {
    const { differences, known } = await compare(worlds, reader);
    expect.soft(differences).toEqual([]);
    expect(known.filter((it) => worlds[0]?.id(it).startsWith("lot1"))).toEqual(lots);
  },
);
