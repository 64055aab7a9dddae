import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Height, portableHasher, portableVerifier, toId } from "@touchmark/core";
import { bindingDigest, challengeDigest, counterDigest } from "@touchmark/state";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ChipFile } from "../native/index.ts";
import { bindSeal, proveSeal, provisionSeal } from "../src/seals/seals.ts";

const CHAIN = "story-0011223344556677";
const chain = { chainId: CHAIN, hasher: portableHasher };
const [seal, unit, by] = [
  toId("seal", new Uint8Array(20).fill(1)),
  toId("unit", new Uint8Array(20).fill(2)),
  toId("acct", new Uint8Array(20).fill(3)),
];
let directory = "";
const path = () => join(directory, "chip.json");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

test.each(["p256", "ed25519"] as const)(
  "N-88 a %s chip's signatures cover its placement and the prover",
  async (algorithm) => {
    const chip = await ChipFile.create(path(), { profile: "counter", algorithm });
    const verify = (digest: Uint8Array, response: Awaited<ReturnType<ChipFile["respond"]>>) => {
      const message = response.kind === "counter" ? counterDigest(chain, digest, response) : digest;
      const item = { algorithm, publicKey: chip.chip.key, message, signature: response.signature };
      return portableVerifier.verify(item);
    };
    const provisioned = await provisionSeal(CHAIN, chip, by);
    expect(provisioned).toMatchObject({
      kind: "seal.provision",
      uid: chip.uid,
      response: { counter: 1, tampered: false },
    });
    const { response: bound } = await bindSeal(CHAIN, chip, { seal, unit, slot: "lid" });
    expect(bound !== undefined && verify(bindingDigest(chain, { seal, unit, slot: "lid" }), bound)).toBe(
      true,
    );
    const block = portableHasher.sha256(new Uint8Array(1));
    const challenge = { seal, height: Height.of(7), block, by, purpose: { kind: "check" } } as const;
    const { kind: _, response: proof, ...fields } = await proveSeal(CHAIN, chip, challenge);
    expect(verify(challengeDigest(chain, { ...fields, block, by }), proof)).toBe(true);
    expect(verify(challengeDigest(chain, { ...fields, block, by: toId("acct", seal) }), proof)).toBe(false);
  },
);

test("N-89 a chip file never reuses a counter value after reopening", async () => {
  const digest = new Uint8Array(32);
  const chip = await ChipFile.create(path(), { profile: "counter", algorithm: "p256" });
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  await chip.respond(CHAIN, digest);
  expect(JSON.parse(readFileSync(path(), "utf8")).counter).toBe(1);
  const reopened = await ChipFile.open(path());
  expect(await reopened.respond(CHAIN, digest)).toMatchObject({ counter: 2, tampered: false });
  await reopened.tamper();
  expect(await (await ChipFile.open(path())).respond(CHAIN, digest)).toMatchObject({
    counter: 3,
    tampered: true,
  });
});

test("N-89 two handles on one chip file share a counter", async () => {
  const digest = new Uint8Array(32);
  const first = await ChipFile.create(path(), { profile: "counter", algorithm: "ed25519" });
  const second = await ChipFile.open(path());
  const responses = [await first.respond(CHAIN, digest), await second.respond(CHAIN, digest)];
  responses.push(await first.respond(CHAIN, digest));
  expect(responses).toMatchObject([{ counter: 1 }, { counter: 2 }, { counter: 3 }]);
  // The lock file exists while another process is writing, or after one has crashed.
  writeFileSync(`${path()}.next`, "");
  await expect(first.respond(CHAIN, digest)).rejects.toMatchObject({ code: "CHIP_FILE_BUSY" });
  rmSync(`${path()}.next`);
  expect(await second.respond(CHAIN, digest)).toMatchObject({ counter: 4 });
});

test("N-89 a chip file is never overwritten, and a corrupt one is rejected", async () => {
  const options = { profile: "challenge", algorithm: "ed25519" } as const;
  await ChipFile.create(path(), options);
  await expect(ChipFile.create(path(), options)).rejects.toMatchObject({ code: "CHIP_FILE_EXISTS" });
  await expect(ChipFile.open(join(directory, "none.json"))).rejects.toMatchObject({ code: "CHIP_FILE_IO" });
  const original = JSON.parse(readFileSync(path(), "utf8"));
  for (const change of [
    { counter: -1 },
    { uid: "00" },
    { secret: "00" },
    { profile: "magic" },
    { more: 1 },
  ]) {
    writeFileSync(path(), JSON.stringify({ ...original, ...change }));
    await expect(ChipFile.open(path())).rejects.toMatchObject({ code: "CHIP_FILE_FORMAT" });
  }
  writeFileSync(path(), "{");
  await expect(ChipFile.open(path())).rejects.toMatchObject({ code: "CHIP_FILE_FORMAT" });
});
