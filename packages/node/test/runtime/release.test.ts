import { expect, test } from "vitest";
import { isNewerRelease } from "../../src/runtime/release.ts";

test("a release is newer than its candidates and than every earlier release", () => {
  const ordered = ["1.0.0-rc.2", "1.0.0-rc.10", "1.0.0", "1.0.1", "1.2.0-rc.1", "1.10.0"];
  for (const [at, release] of ordered.entries())
    expect(ordered.filter((it) => isNewerRelease(release, it))).toEqual(ordered.slice(0, at));
  expect(isNewerRelease("latest", "1.0.0")).toBe(false);
});
