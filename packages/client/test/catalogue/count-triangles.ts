import { onTestFinished, vi } from "vitest";
import { Measurer } from "../../src/files/catalogue/geometry.ts";

/** Counts the triangles that this thread measures until the test ends. */
export function countTriangles(): () => number {
  const add = vi.spyOn(Measurer.prototype, "add");
  onTestFinished(() => add.mockRestore());
  return () => add.mock.calls.length;
}
