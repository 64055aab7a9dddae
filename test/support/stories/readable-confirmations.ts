/** Renders the confirmation of each step of a task, in the state in which its signer sees it. */
import { TaskClient } from "@touchmark/tasks";
import { describeOperations } from "@touchmark/tasks/internal/operations";
import { expect, vi } from "vitest";
import { bareIds, bareQuantities } from "../readable.ts";

/** Fails on a quantity without its unit, or an id that has a name, in any step that `run` prepares. */
export async function withReadableConfirmations<T>(line: string, run: () => Promise<T>): Promise<T> {
  const { summariesOf } = TaskClient.prototype;
  const problems = new Set<string>();
  const spy = vi.spyOn(TaskClient.prototype, "summariesOf").mockImplementation(async function (
    this: TaskClient,
    own,
    ops,
  ) {
    const summaries = await summariesOf.call(this, own, ops);
    // The web app shows this if the task has no summary, and an approver always sees it.
    const described = await describeOperations(this, ops);
    const found = [
      ...bareQuantities(described, ops),
      ...(await bareIds(this, [...summaries, ...described], ops)),
    ];
    for (const it of found) problems.add(it);
    return summaries;
  });
  const result = await run().finally(() => spy.mockRestore());
  expect.soft([...problems], `the confirmations of touchmark ${line}`).toEqual([]);
  return result;
}
