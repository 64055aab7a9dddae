import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, test } from "vitest";
import { BOX_GEOMETRY, read, thirdPartyModels } from "./models.ts";

const paths = thirdPartyModels();

/** The reason that each of the 3MF Consortium's invalid samples must be rejected with, by its chapter. */
const REASONS: Readonly<Record<string, string>> = {
  "2.1.1a": "names no 3D model",
  "2.1.1b": "is outside the archive",
  "2.1.2": "only one relationship",
  "2.1.3": "has no part",
  "2.1.4": "only one relationship",
  "2.3.2a": "not UTF-8",
  "2.3.2b": "forbids <!DOCTYPE>",
  "2.3.2c": "<vertices> may not have attributes",
  "2.3.2d": "the XML is malformed",
  "2.3.4": "forbids xml:space",
  "3.4.1b": 'the metadata "Title" occurs twice',
  "3.4.3.1a": "which is not defined",
  "3.4.3.1b": 'whose type is "other"',
  "3.4a": "More than one root tag",
  "3.4b": "has no <build>",
  "3.4c": "has no <resources>",
};
/** Its only defect is an unknown metadata name, which the valid sample 3.4.1c requires a reader to ignore. */
const CONTRADICTORY = "3.4.1a";

async function readSample(ending: string) {
  const path = paths.find((it) => it.endsWith(ending)) as string;
  return (await read(path, readFileSync(path))).geometry;
}

describe.skipIf(paths.length === 0)("third-party models", () => {
  test("every valid sample is measured, and every invalid one is rejected for its own defect", async () => {
    for (const path of paths) {
      const name = basename(path);
      const chapter = /^MUSTFAIL_Chapter([^_]+)/.exec(name)?.[1];
      const outcome = await read(name, readFileSync(path)).then(
        ({ geometry }) => `measured: ${geometry !== undefined}`,
        (error: Error) => error.message,
      );
      const isValid = chapter === undefined || chapter === CONTRADICTORY;
      expect(outcome, name).toContain(isValid ? "measured: true" : REASONS[chapter]);
    }
  });

  test("the ASCII and binary forms of a sample have the same size", async () => {
    for (const name of ["Cube.stl", "Moon.stl", "Star.stl"])
      expect(await readSample(`stl_ascii/${name}`)).toEqual(await readSample(`stl_binary/${name}`));
  });

  test("the sample box has its known size and volume", async () => {
    expect(await readSample("/box.3mf")).toEqual(BOX_GEOMETRY);
  });
});
