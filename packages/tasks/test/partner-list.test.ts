import { ZERO_DIGEST } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { PartnerList } from "../src/shared/files/partner-list.ts";

/** The first read finds no list, so the list has a key of its own. */
function readableList(): Promise<PartnerList> {
  const get = vi.fn().mockResolvedValueOnce(undefined).mockResolvedValue({ fingerprint: ZERO_DIGEST });
  return PartnerList.read({ me: () => Promise.resolve(ZERO_DIGEST), get } as never);
}

test("OP-2 attack: a later entry cannot take over a partner's name", async () => {
  const list = await readableList();
  const first = list.change({ ...list.findOrAdd("Nord"), contact: "Oslo" });
  list.change({ ...list.findOrAdd("Other"), name: "NORD" });
  expect(list.find("Nord")).toEqual(first);
});

test("OP-2 a readable list keeps its key", async () => {
  await expect((await readableList()).sharingNewKey()).rejects.toThrow("you can still decrypt");
});
