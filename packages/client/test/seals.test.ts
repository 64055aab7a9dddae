import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Height, portableHasher, portableVerifier, toId } from "@touchmark/core";
import { bindingDigest, challengeOf, countedDigest } from "@touchmark/state";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ChipFile } from "../native/index.ts";
import { bindSeal, proveSeal, provisionSeal } from "../src/index.ts";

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
  "N-88 a chip with %s signs where it is put, and who asks",
  async (algorithm) => {
    const chip = await ChipFile.create(path(), { profile: "counter", algorithm });
    const verify = (digest: Uint8Array, answer: Awaited<ReturnType<ChipFile["answer"]>>) => {
      const message = answer.kind === "counter" ? countedDigest(chain, digest, answer) : digest;
      const item = { algorithm, publicKey: chip.chip.key, message, signature: answer.signature };
      return portableVerifier.verify(item);
    };
    const born = await provisionSeal(CHAIN, chip, by);
    expect(born).toMatchObject({
      kind: "seal.provision",
      uid: chip.uid,
      answer: { counter: 1, tampered: false },
    });
    const { answer: bound } = await bindSeal(CHAIN, chip, { seal, unit, slot: "lid" });
    expect(bound !== undefined && verify(bindingDigest(chain, { seal, unit, slot: "lid" }), bound)).toBe(
      true,
    );
    const block = portableHasher.sha256(new Uint8Array(1));
    const question = { seal, height: Height.of(7), block, by, purpose: { kind: "check" } } as const;
    const { kind: _, answer: proof, ...asked } = await proveSeal(CHAIN, chip, question);
    expect(verify(challengeOf(chain, { ...asked, block, by }), proof)).toBe(true);
    expect(verify(challengeOf(chain, { ...asked, block, by: toId("acct", seal) }), proof)).toBe(false);
  },
);

test("N-89 a chip in a file never shows a number twice, whoever opens it next", async () => {
  const digest = new Uint8Array(32);
  const chip = await ChipFile.create(path(), { profile: "counter", algorithm: "p256" });
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  await chip.answer(CHAIN, digest);
  expect(JSON.parse(readFileSync(path(), "utf8")).counter).toBe(1);
  const again = await ChipFile.open(path());
  expect(await again.answer(CHAIN, digest)).toMatchObject({ counter: 2, tampered: false });
  await again.tamper();
  expect(await (await ChipFile.open(path())).answer(CHAIN, digest)).toMatchObject({
    counter: 3,
    tampered: true,
  });
});

test("N-89 two that have the same chip file open are one chip still", async () => {
  const digest = new Uint8Array(32);
  const first = await ChipFile.create(path(), { profile: "counter", algorithm: "ed25519" });
  const second = await ChipFile.open(path());
  const answers = [await first.answer(CHAIN, digest), await second.answer(CHAIN, digest)];
  answers.push(await first.answer(CHAIN, digest));
  expect(answers).toMatchObject([{ counter: 1 }, { counter: 2 }, { counter: 3 }]);
  // As while another program is at it, or after one has crashed there.
  writeFileSync(`${path()}.next`, "");
  await expect(first.answer(CHAIN, digest)).rejects.toMatchObject({ code: "CHIP_FILE_BUSY" });
  rmSync(`${path()}.next`);
  expect(await second.answer(CHAIN, digest)).toMatchObject({ counter: 4 });
});

test("N-89 a chip file is never written over, and one that isn't whole is refused", async () => {
  const facts = { profile: "challenge", algorithm: "ed25519" } as const;
  await ChipFile.create(path(), facts);
  await expect(ChipFile.create(path(), facts)).rejects.toMatchObject({ code: "CHIP_FILE_EXISTS" });
  await expect(ChipFile.open(join(directory, "none.json"))).rejects.toMatchObject({ code: "CHIP_FILE_IO" });
  const whole = JSON.parse(readFileSync(path(), "utf8"));
  for (const change of [
    { counter: -1 },
    { uid: "00" },
    { secret: "00" },
    { profile: "magic" },
    { more: 1 },
  ]) {
    writeFileSync(path(), JSON.stringify({ ...whole, ...change }));
    await expect(ChipFile.open(path())).rejects.toMatchObject({ code: "CHIP_FILE_FORMAT" });
  }
  writeFileSync(path(), "{");
  await expect(ChipFile.open(path())).rejects.toMatchObject({ code: "CHIP_FILE_FORMAT" });
});
