import { setProgressListener } from "@touchmark/node/runtime/progress";
import { onTestFinished } from "vitest";

/** Collects every line of progress until the test ends. */
export function recordProgress(): readonly string[] {
  const lines: string[] = [];
  setProgressListener((line) => lines.push(line), 0);
  onTestFinished(() => setProgressListener(undefined));
  return lines;
}
