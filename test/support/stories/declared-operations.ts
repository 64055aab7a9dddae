/** Compares a task's `operations` with the transactions that it has submitted. */
import { type Op, roleCovers, type Transaction } from "@touchmark/state";
import type { AnyTask } from "@touchmark/tasks";
import { expect } from "vitest";

/** Any task may store, share or open a file, which can need a licence, set up messages, add a partner or ask for an approval. */
const SHARED_STEPS: readonly Op["kind"][] = [
  "file.register",
  "file.grant",
  "file.request",
  "licence.take",
  "participant.setMessageKey",
  "approval.request",
  "partner.record",
];

/** A server returns a step for the company's key unsigned, and cannot continue after it. */
function expectServerCanFinish(
  { name, localReason, operations: [main] }: AnyTask,
  executed: readonly Transaction[],
): void {
  if (localReason !== undefined || main === undefined || roleCovers(["integration"], main)) return;
  const at = executed.findIndex(({ ops }) => ops.some((it) => it.kind === main));
  const later = at < 0 ? [] : executed.slice(at + 1).flatMap(({ ops }) => ops.map((it) => it.kind));
  // New staff also get the list of partners with its next change.
  const needed = later.filter((it) => it !== "partner.record");
  expect.soft(needed, `${name} continues after ${main}, so it needs a localReason`).toEqual([]);
}

export function expectDeclaredOperations(task: AnyTask, executed: readonly Transaction[]): void {
  const { name, operations } = task;
  expectServerCanFinish(task, executed);
  const sent = executed
    // An approval repeats the operations of another task.
    .flatMap(({ ops }) => (ops[0]?.kind === "approval.approve" ? [ops[0]] : ops))
    .map((it) => it.kind);
  const allowed = new Set<string>([...operations, ...SHARED_STEPS]);
  const undeclared = sent.filter((it) => !allowed.has(it));
  expect.soft(undeclared, `the undeclared operations of ${name}`).toEqual([]);
  if (operations.length === 0 || sent.length === 0) return;
  const isUsed = operations.some((it) => sent.includes(it));
  expect.soft(isUsed, `${name} submits one of its operations`).toBe(true);
}
