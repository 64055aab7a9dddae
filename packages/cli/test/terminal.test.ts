import { expect, test } from "vitest";
import { ProgressLine, paint } from "../src/terminal/terminal.ts";

function shown(isTerminal: boolean): string {
  const parts: string[] = [];
  const line = new ProgressLine({ isTerminal, env: {}, err: (it) => void parts.push(it) });
  line.show({ message: "Uploading \u001b[31mhub.stl", done: 1, total: 2 });
  line.clear();
  return parts.join("");
}

test("colour appears only on a terminal, unless NO_COLOR is set", () => {
  expect(paint({ isTerminal: true, env: {} }, "red", "a")).toBe("\u001b[31ma\u001b[39m");
  expect(paint({ isTerminal: true, env: { NO_COLOR: "1" } }, "red", "a")).toBe("a");
  expect(paint({ isTerminal: false, env: {} }, "red", "a")).toBe("a");
});

test("progress appears only on a terminal, without escape sequences from its message", () => {
  expect(shown(false)).toBe("");
  expect(shown(true)).toContain("Uploading \ufffd[31mhub.stl ████████████░░░░░░░░░░░░ 50%");
});
