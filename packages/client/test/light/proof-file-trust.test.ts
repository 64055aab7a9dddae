import { currencies, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { CHAIN } from "../../../light/test/signed-chain.ts";
import {
  FORGED,
  HONEST,
  KEY,
  User,
  WITHHELD_CHANGES,
  withholding,
} from "../../../light/test/trusting-user.ts";
import { refreshTrust } from "../../src/light/light-client.ts";
import { fetchProof, verifyProofFile } from "../../src/light/proof-file.ts";

test("N-157 after a client has seen the new validators, retired keys cannot forge a proof file", async () => {
  const user = new User();
  await user.read(HONEST);
  const file = await fetchProof(user.node(FORGED), CHAIN.chainId, KEY);
  expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow(
    expect.objectContaining({ code: "SIGNERS_RETIRED" }),
  );
});

test("L-1021 a valid proof of a record in an unknown format means that the client is too old", async () => {
  const user = new User();
  const file = await fetchProof(user.node(HONEST), CHAIN.chainId, KEY);
  expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow(
    expect.objectContaining({ code: "CLIENT_OUTDATED" }),
  );
});

test("N-157 after the trust period, no proof file verifies and nothing is stored", async () => {
  const user = Object.assign(new User(), { day: 29 });
  await user.read(HONEST);
  user.day = 60;
  const [before, later] = [user.trusted.store?.load(), { ...HONEST, height: 200 }];
  const file = await fetchProof(user.node(later), CHAIN.chainId, KEY);
  expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow(
    "last confirmed on 2027-01-30T00:00:00Z",
  );
  expect(user.trusted.store?.load()).toEqual(before);
});

test("N-157 a proof file does not exempt a new client from asking its witnesses", async () => {
  const [user, forged] = [new User(HONEST, HONEST), { ...FORGED, height: 5 }];
  verifyProofFile(
    user.trusted,
    await fetchProof(user.node(forged), CHAIN.chainId, storeKey(currencies, "USD")),
    user.crypto,
  );
  expect(await user.read(forged)).toBe("STALE");
});

test("N-157 witnesses renew expired trust before a file is verified", async () => {
  const user = Object.assign(new User(HONEST, HONEST), { day: 400 });
  const file = await fetchProof(user.node(HONEST), CHAIN.chainId, storeKey(currencies, "USD"));
  await refreshTrust(user.trusted, { ...user.crypto, witnessAt: () => user.node(HONEST) });
  expect(verifyProofFile(user.trusted, file, user.crypto).asOf).toBe("2028-02-05T00:00:00Z");
});

test.each(WITHHELD_CHANGES)(
  "N-122 attack: a node withholds %s, so a proof file fails",
  async (_, by, changes) => {
    const { user, withheld } = withholding(by, changes);
    const file = await fetchProof(user.node(withheld), CHAIN.chainId, storeKey(currencies, "USD"));
    expect(() => verifyProofFile(user.trusted, file, user.crypto)).toThrow("SET_CHANGE_MISSING");
  },
);
