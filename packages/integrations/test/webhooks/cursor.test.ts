import { expect, test } from "vitest";
import { startCursor } from "../../src/index.ts";

const client = { light: { readHead: () => Promise.resolve({ header: { height: 9 } }) } };

test("a webhook starts before the next block, or at an earlier cursor", async () => {
  expect(await startCursor(client, undefined)).toBe("10.0");
  for (const from of ["0.0", "9.500", "10.0"]) expect(await startCursor(client, from)).toBe(from);
});

test.each(["10.1", "11.0", "999999.0"])("the future cursor %s is rejected", async (from) => {
  await expect(startCursor(client, from)).rejects.toThrow("ahead of the ledger");
});
