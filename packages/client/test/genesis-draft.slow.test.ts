import { isRejection, must, Nanos, portableHasher, type Signer, utf8ToBytes } from "@touchmark/core";
import { keyFromSeed, signerOf, trustGenesis } from "@touchmark/light";
import type { Role } from "@touchmark/state";
import { expect, test } from "vitest";
import { type CurrencyDuties, GenesisDraft, genesisParameter } from "../src/genesis/genesis-draft.ts";

const signers = Array.from({ length: 12 }, (_, i) => signerOf(keyFromSeed(new Uint8Array(32).fill(i + 1))));

function signerAt(i: number): Signer {
  return must(signers[i], "a signer");
}

function newDraft(): GenesisDraft {
  return GenesisDraft.create({
    ...{ name: "mint", time: Nanos.of(5n), currencies: [{ code: "EUR", decimals: 2 }] },
    domains: [],
    parameters: [genesisParameter("quotaOps", "5000"), genesisParameter("rotationObjection", "48h")],
  });
}

/** Round-trips the draft through JSON, as when it is sent to another organisation. */
function roundTrip(draft: GenesisDraft): GenesisDraft {
  return GenesisDraft.parse(JSON.parse(JSON.stringify(draft.json)));
}

function join(draft: GenesisDraft, i: number, roles: readonly Role[], duties?: CurrencyDuties): void {
  const legalDigest = portableHasher.sha256(utf8ToBytes(`legal ${i}`));
  const entry = {
    key: signerAt(i).publicKey,
    recoveryKey: undefined,
    legalDigest,
    name: `Party ${i}`,
    country: "DE",
    roles,
  };
  draft.putParticipant(entry, duties);
  draft.putValidator(signerAt(i + 4).publicKey, signerAt(i).publicKey);
  draft.sign(signerAt(i));
  draft.sign(signerAt(i + 4));
}

function completeDraft(): GenesisDraft {
  let draft = newDraft();
  const roles: readonly (readonly Role[])[] = [["registrar"], ["issuer"], ["attestor"], ["arbiter"]];
  for (const [i, partyRoles] of roles.entries()) {
    join(draft, i, partyRoles, i === 1 ? { issues: ["EUR"] } : i === 2 ? { attests: ["EUR"] } : undefined);
    draft = roundTrip(draft);
  }
  return draft;
}

function codeOf(draft: GenesisDraft): string {
  const { chainId } = draft;
  return isRejection(chainId) ? chainId.code : chainId;
}

test("N-120 four organisations build a genesis by passing one file around", () => {
  const draft = completeDraft();
  for (const it of draft.signatures) expect(it.state).toBe("signed");
  expect(codeOf(draft)).toMatch(/^mint-[0-9a-f]{16}$/);
  // The finished draft is a valid genesis file.
  expect(trustGenesis(draft.json)).toMatchObject({ chainId: codeOf(draft), epoch: 0 });
  expect(trustGenesis(draft.json).validators).toHaveLength(4);
});

test("N-120 an incomplete draft is invalid and reports the missing signatures", () => {
  const draft = newDraft();
  expect(codeOf(draft)).toBe("GENESIS_MALFORMED");
  expect(() => trustGenesis(draft.json)).toThrow(expect.objectContaining({ code: "GENESIS_INVALID" }));
  const complete = completeDraft();
  const legalDigest = portableHasher.sha256(utf8ToBytes("late"));
  const late = {
    key: signerAt(9).publicKey,
    recoveryKey: signerAt(10).publicKey,
    legalDigest,
    name: "Late",
    country: "FR",
    roles: [],
  };
  complete.putParticipant(late);
  const missing = () => complete.signatures.filter((it) => it.state === "missing").map((it) => it.kind);
  expect([codeOf(complete), ...missing()]).toEqual(["GENESIS_PROOF", "participant", "recovery key"]);
  expect(complete.sign(signerAt(9))).toBe(1);
  expect(missing()).toEqual(["recovery key"]);
  expect(complete.sign(signerAt(10))).toBe(1);
  expect(complete.sign(signerAt(11))).toBe(0);
  expect(codeOf(complete)).toMatch(/^mint-/);
});

test("N-120 changing an entry invalidates its signature", () => {
  const json = JSON.stringify(completeDraft().json).replace("Party 2", "Party X");
  const changed = GenesisDraft.parse(JSON.parse(json));
  expect(changed.signatures.filter((it) => it.state === "WRONG").map((it) => it.name)).toEqual(["Party X"]);
  expect(codeOf(changed)).toBe("GENESIS_PROOF");
  // Parameters are not signed, but changing one changes the chain id.
  const other = GenesisDraft.parse(JSON.parse(JSON.stringify(completeDraft().json).replace("5000", "6000")));
  expect(codeOf(other)).not.toBe(codeOf(completeDraft()));
});

test("N-120 an unknown currency, participant or parameter is rejected and leaves the draft unchanged", () => {
  const draft = newDraft();
  const before = JSON.stringify(draft.json);
  expect(() => join(draft, 1, ["issuer"], { issues: ["USD"] })).toThrow("unknown currency USD");
  expect(() => draft.putValidator(signerAt(5).publicKey, signerAt(1).publicKey)).toThrow("participant");
  expect(() => genesisParameter("quotaOp", "5")).toThrow("did you mean quotaOps?");
  expect(genesisParameter("viewTimeout", "default")).toEqual(genesisParameter("viewTimeout", "1000ms"));
  expect(() => genesisParameter("quotaOps", "5")).toThrow("from 100 to 1000000");
  expect(() => genesisParameter("rotationObjection", "5m")).toThrow("from 1h to 30d");
  expect(() => genesisParameter("rotationObjection", "48")).toThrow("a duration");
  expect(JSON.stringify(draft.json)).toBe(before);
  const { proofs: _, ...rest } = JSON.parse(before);
  expect(() => GenesisDraft.parse({ ...rest, proofs: [] })).toThrow("signatures");
});
