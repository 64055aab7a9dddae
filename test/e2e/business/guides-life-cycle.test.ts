import { afterAll, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { runGuide } from "../../support/guides/run-page.ts";
import { LIFE_CYCLE_PAGES } from "./support/guide-groups.ts";

const devnet = await inProcessDevnet();

afterAll(() => devnet.stop());

test.each(LIFE_CYCLE_PAGES)("the commands in %s succeed and print the output shown", async (page) => {
  await runGuide(devnet, page);
});
