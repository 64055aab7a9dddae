/** Needs Python 3.15, Java 25 and Maven 3.10. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { quickStartBlocks, startQuickStart } from "./support/quick-start.ts";

/** The JVMs are short-lived, so the optimising compiler only costs time. */
const JVM = "export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'";

test.each([
  ["Python", "PO2001"],
  ["Java", "PO3001"],
])("an unedited generated %s client goes from a part to a received shipment", async (language, order) => {
  const devnet = await inProcessDevnet("companies");
  onTestFinished(() => devnet.stop());
  const { directory, shell } = await startQuickStart(devnet);
  symlinkSync(join(import.meta.dirname, "../../../examples"), join(directory, "examples"));
  const script = [JVM, ...quickStartBlocks(language)].join("\n");
  expect(await shell(script)).toContain(`${order}: received 500 pcs`);
  expect(await devnet.json("pay balance --as max")).toMatchObject({ free: 1_006_000 });
});
