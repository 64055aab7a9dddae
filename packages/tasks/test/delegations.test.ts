import { toId } from "@touchmark/core";
import { type Keyspace, participants } from "@touchmark/state";
import { expect, test } from "vitest";
import { provenDelegation } from "../src/domains/identity/delegations.ts";

const accountOf = (n: number) => toId("acct", new Uint8Array(20).fill(n));

test("T-19 a node cannot hide a delegation that the delegator's record lists", async () => {
  const [from, to] = [accountOf(1), accountOf(2)];
  const get = <K, V>(space: Keyspace<K, V>) =>
    Promise.resolve(space.name === participants.name ? ({ delegates: [to] } as V) : undefined);
  await expect(provenDelegation({ get }, { from, to })).rejects.toMatchObject({ code: "UNPROVEN" });
  expect(await provenDelegation({ get }, { from, to: accountOf(3) })).toBeUndefined();
});
