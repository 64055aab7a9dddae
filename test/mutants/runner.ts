import { inject, type RunnerTestCase, TestRunner, vi } from "vitest";
import { Detector, type Pass } from "./detector.ts";
import { installSwitches } from "./switches.ts";

declare module "vitest" {
  interface ProvidedContext {
    pass: Pass;
  }
}

const pass = inject("pass");
const detector = new Detector(pass, installSwitches(pass.mutants));

/** Repeats the body of each test with mutants. Hooks and the code outside tests run once, without mutants. */
// biome-ignore lint/style/noDefaultExport: Vitest loads the default export.
export default class MutantRunner extends TestRunner {
  runTask(test: RunnerTestCase): Promise<void> {
    // The cases of one table can have the same name.
    return detector.check(`${test.fullName} (${test.id})`, async () => {
      vi.restoreAllMocks();
      await TestRunner.getTestFn(test)();
    });
  }
}
