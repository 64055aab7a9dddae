/** The gateway with real OctoPrint and its virtual printer. */
import { test } from "vitest";
import { OctoPrint } from "./support/octoprint.ts";
import {
  cancelPrint,
  crashOctoPrint,
  failPrinter,
  printFailures,
  printForgedFile,
  printGuideJob,
  usePrinter,
} from "./support/print-cases.ts";

usePrinter(OctoPrint, "kill");

test("the guide's job is printed and recorded exactly twice, despite kill -9, a lost request and a lost response", () =>
  printGuideJob([{ isDelivered: false }, { isDelivered: true }]));

test("a cancellation, a printer error and a crash of OctoPrint are each recorded, and not repeated", () =>
  printFailures([cancelPrint, failPrinter, crashOctoPrint]));

test(
  "a file with a wrong digest prints nothing, and the next job prints its restricted file",
  printForgedFile,
);
