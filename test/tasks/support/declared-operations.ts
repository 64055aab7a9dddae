/** Compares a task's `operations` with the transactions that it has submitted. */
import type { Op, Transaction } from "@touchmark/state";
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

export function expectDeclaredOperations(
  { name, operations }: AnyTask,
  executed: readonly Transaction[],
): void {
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
