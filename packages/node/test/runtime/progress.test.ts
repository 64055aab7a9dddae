import { expect, onTestFinished, test, vi } from "vitest";
import { reportProgress, setProgressListener } from "../../src/runtime/progress.ts";

test("N-730 progress is reported every five seconds, and not before", () => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  const lines: string[] = [];
  setProgressListener((line) => lines.push(line));
  onTestFinished(() => setProgressListener(undefined));
  for (let second = 0; second <= 12; second++) {
    clock.mockReturnValue(1_000 * second);
    reportProgress("Executing blocks", second, 12);
  }
  clock.mockRestore();
  expect(lines).toEqual(["Executing blocks: 5 of 12 (41%)", "Executing blocks: 10 of 12 (83%)"]);
});
