import { join } from "node:path";
import { expect, test } from "vitest";
import { scratchDirectory, sharedDevnet } from "../../support/devnet.ts";

test.each([
  ["text", "", "Warning: "],
  ["json", "--json", '{"warning":"'],
])(
  "channel create warns in %s output that fewer than four validators tolerate no failure",
  async (format, flag, prefix) => {
    const devnet = await sharedDevnet();
    const flags = `--arbiter arbiter --insecure-plain-keys --out ${join(scratchDirectory(), "invitation.json")}`;
    expect(await devnet.run(`channel create small-${format} ${flags} --as sue --yes ${flag}`)).toContain(
      `${prefix}A channel of fewer than four validators tolerates no failure, and this one has 1.`,
    );
  },
);
