/** The gateway with a fake OctoPrint. `octoprint.long.test.ts` runs these cases with the real program. */
import { test } from "vitest";
import { FakeOctoPrint } from "./support/fake-octoprint.ts";
import {
  cancelPrint,
  printFailures,
  printForgedFile,
  printGuideJob,
  usePrinter,
} from "./support/print-cases.ts";

usePrinter(FakeOctoPrint, "interrupt");

test("the guide's job is printed and recorded exactly twice, despite restarts and a lost response", () =>
  printGuideJob([{ isDelivered: true }]));

test("a cancelled print is recorded, and not repeated", () => printFailures([cancelPrint]));

test(
  "a file with a wrong digest prints nothing, and the next job prints its restricted file",
  printForgedFile,
);
