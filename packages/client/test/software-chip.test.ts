import { expect, test } from "vitest";
import { admitChipRecord, newChipRecord, parseChipRecord } from "../src/seals/software-chip.ts";

const TYPE = { profile: "counter", algorithm: "p256" } as const;
const chip = { ...newChipRecord(TYPE), counter: 3 };

test("loading an older file neither lowers a chip's counter nor clears its tamper flag", () => {
  const known = { ...chip, counter: 9, isOpened: true };
  expect(admitChipRecord(chip, known, 9)).toEqual(known);
  expect(admitChipRecord(known, chip, 9)).toEqual(known);
});

test("a file that is behind the ledger's counter is rejected as a copy", () => {
  expect(admitChipRecord(chip, undefined, 3)).toEqual(chip);
  expect(() => admitChipRecord(chip, undefined, 4)).toThrow("is an old copy");
  expect(() => admitChipRecord(chip, chip, 4)).toThrow("is an old copy");
});

test("a fake with a stored chip's UID cannot overwrite that chip", () => {
  const fake = { ...newChipRecord(TYPE), uid: chip.uid, counter: 99 };
  expect(() => admitChipRecord(fake, chip, 0)).toThrow("is already stored");
  expect(() => admitChipRecord({ ...chip, profile: "challenge" }, chip, 0)).toThrow("is already stored");
});

test("N-89 only a complete record with a valid key is a chip file", () => {
  expect(parseChipRecord(JSON.stringify(chip))).toEqual(chip);
  const invalid = [
    null,
    [],
    { ...chip, secret: "00".repeat(32) },
    { ...chip, counter: -1 },
    { ...chip, extra: 1 },
  ];
  for (const value of invalid) expect(parseChipRecord(JSON.stringify(value))).toBeUndefined();
  expect(parseChipRecord("{")).toBeUndefined();
});
