import { ID_BYTES, idToText, toId } from "@touchmark/core";
import { rewardClaims } from "@touchmark/state/rewards";
import { expect, test } from "vitest";
import { offlineClient } from "../../../test/support/offline-client.ts";
import { outputOf } from "../src/tasks/output.ts";

test("a reward claim has a decimal amount in its programme's currency, and none if that is unknown", async () => {
  const reward = idToText("rwrd", toId("rwrd", new Uint8Array(ID_BYTES)));
  const reads = new Map<unknown, Promise<unknown>>([
    [reward, Promise.resolve({ currency: "KWD" })],
    ["KWD", Promise.resolve({ decimals: 3 })],
  ]);
  const context = { client: offlineClient(), reads };
  const claim = () => outputOf(rewardClaims.value.shape, "").write({ reward, amount: 250 }, context);
  expect(await claim()).toEqual({ reward, amount: "0.250" });
  reads.set(reward, Promise.resolve(undefined));
  expect(await claim()).toEqual({ reward });
});
