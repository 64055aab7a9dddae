/** The demos at the size that users run. CI runs each of them once, most on the in-process chain. */
import { expect, onTestFinished, test } from "vitest";
import { EXIT, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { claimPorts } from "../../support/ports.ts";
import { NAMED_DEMOS } from "./support/demos.ts";

test("every demo succeeds on four validators, and again in the opposite order", async () => {
  const user = new TestUser();
  onTestFinished(() => user.stop());
  const flags = ["--port-base", `${await claimPorts()}`, "--exit", "--demo"];
  const options = { env: { TOUCHMARK_NODE: undefined }, hasRealNodes: true };
  const { code, out, err } = await user.runIn(
    options,
    "devnet",
    ...flags,
    ...NAMED_DEMOS,
    ...NAMED_DEMOS.toReversed(),
  );
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});
