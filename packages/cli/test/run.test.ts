import { readFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type RunResult, TestUser } from "./support/test-io.ts";

const MANIFEST = readFileSync(new URL("../package.json", import.meta.url), "utf8");

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

function runWith(...argv: readonly string[]): Promise<RunResult> {
  return user.run(...argv);
}

describe("the command line", () => {
  test("--version prints only the package version", async () => {
    const { code, out, err } = await runWith("--version");
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(MANIFEST).toContain(`"version": "${out.trimEnd()}"`);
  });

  test.each([["--help"], ["-h"], ["help"]])("%s prints the help", async (argument) => {
    const { code, out, err } = await runWith(argument);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toContain("Usage: touchmark");
  });

  test("no arguments prints the version and the help", async () => {
    const { code, out, err } = await runWith();
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^touchmark \d+\.\d+\.\d+(?:-rc\.\d+)?\n/);
    expect(out).toContain("Usage: touchmark");
  });

  test("an unknown command fails with a suggestion", async () => {
    const { code, out, err } = await runWith("ordre");
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain("unknown command 'ordre'");
    expect(err).toContain("Did you mean order?");
  });

  test("an unknown flag fails with a suggestion", async () => {
    const { code, out, err } = await runWith("--versoin");
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain("unknown option '--versoin'");
    expect(err).toContain("Did you mean --version?");
  });

  test.each([["zzzzzzz"], ["-x"], ["help", "more"]])(
    "%s has no close match, so the error points to --help",
    async (...argv) => {
      const { code, out, err } = await runWith(...argv);
      expect({ code, out }).toEqual({ code: 2, out: "" });
      expect(err).toMatch(/touchmark(?: help)? --help/);
    },
  );
});
