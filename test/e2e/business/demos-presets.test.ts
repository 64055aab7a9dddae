import { join } from "node:path";
import { EXIT } from "@touchmark/cli";
import { foundingDomains } from "@touchmark/devnet";
import { expect, inject, onTestFinished, test } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory, storyHome, TestDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { wordsOf } from "../../support/words.ts";

test("L-60 the demo shop succeeds on a marketplace network", async () => {
  const devnet = new TestDevnet(await storyHome(1, "marketplace"));
  onTestFinished(() => devnet.stop());
  await devnet.startForOperator();
  const { code, out, err } = await devnet.attempt("devnet --demo shop");
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});

test("L-60 the README's demo succeeds on the real node of a factory network", async () => {
  const [user, home] = [new TestUser(inject("runDirectory")), join(scratchDirectory(), "net")];
  const devnet = (flags: string) =>
    user.runIn({ hasRealNodes: true }, "devnet", "--home", home, "--exit", ...wordsOf(flags));
  const { code, out, err } = await devnet(
    `--validators 1 --port-base ${await claimPorts()} --domains factory --demo series`,
  );
  expect(code, `${out}${err}`).toBe(EXIT.ok);
  expect(foundingDomains(home)).not.toContain("remanufacture");
  expect((await devnet("--domains all")).err).toContain("was created with other optional domains");
});
