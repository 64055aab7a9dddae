import { join } from "node:path";
import { EXIT } from "@touchmark/cli";
import { foundingDomains } from "@touchmark/devnet";
import { expect, inject, test } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory, wordsOf } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { PRESET_DEMOS } from "./support/demos.ts";

test.each(Object.entries(PRESET_DEMOS))("L-60 the demo %s succeeds on a %s network", async (demo, preset) => {
  const [user, home] = [new TestUser(inject("runDirectory")), join(scratchDirectory(), "net")];
  const devnet = (flags: string) =>
    user.runIn({ hasRealNodes: true }, "devnet", "--home", home, "--exit", ...wordsOf(flags));
  const { code, out, err } = await devnet(
    `--validators 1 --port-base ${await claimPorts()} --domains ${preset} --demo ${demo}`,
  );
  expect(code, `${out}${err}`).toBe(EXIT.ok);
  expect(foundingDomains(home)).not.toContain("remanufacture");
  expect((await devnet("--domains all")).err).toContain("was created with other optional domains");
});
