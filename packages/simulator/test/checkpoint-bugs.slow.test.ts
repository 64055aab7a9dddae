import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Checkpoint, type Effect, MessageVerifier, ownMessage } from "@touchmark/consensus";
import { isRejection } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { type RunOptions, TOUCHMARK } from "../src/run/run.ts";
import { parseScenario } from "../src/scenario/parse.ts";
import { runScenario } from "../src/scenario/run.ts";
import { ScenarioError } from "../src/scenario/tokens.ts";
import type { CreateReplica } from "../src/world/host.ts";

/** Runs a scenario up to its first `crash` after a wait. The checker must not need that crash to find a bug. */
function violationsOf(name: string, options: Partial<RunOptions>): string {
  const scenario = parseScenario(
    readFileSync(join(import.meta.dirname, `../scenarios/faults/${name}.scenario`), "utf8"),
  );
  if (scenario instanceof ScenarioError) throw scenario;
  const steps = scenario.steps.slice(
    0,
    scenario.steps.findIndex((it) => it.kind === "waitForCheckpoint") + 1,
  );
  return runScenario({ ...scenario, steps }, options)
    .map((it) => it.detail)
    .join("\n");
}

function writing(change: (checkpoint: Checkpoint) => Checkpoint): RunOptions {
  const alter = (it: Effect): Effect =>
    it.kind === "persist" && it.record.kind === "checkpoint"
      ? { ...it, record: { ...it.record, checkpoint: change(it.record.checkpoint) } }
      : it;
  const createReplica: CreateReplica = (config, rules) => {
    const replica = TOUCHMARK.createReplica(config, rules);
    return { step: (input) => replica.step(input).map(alter) };
  };
  return { protocol: { ...TOUCHMARK, createReplica } };
}

test.each(["sent", "cut", "certificate", "batch", "body"])(
  "P-7 a checkpoint that loses its %s records is reported",
  (kind) => {
    const options = writing((it) => ({
      ...it,
      retained: it.retained.filter((record) => record.kind !== kind),
    }));
    expect(violationsOf("checkpoint-crashes", options)).toMatch(new RegExp(`loses .*${kind}`));
  },
);

test("Y-1 a checkpoint that loses a validator set change is reported", () => {
  expect(
    violationsOf(
      "forged-snapshots",
      writing((it) => ({ ...it, epochEnds: [] })),
    ),
  ).toContain("loses the set change");
});

test.each([
  "CERTIFICATE_MISMATCH",
  "BAD_SIGNATURE",
  "SHORT_QUORUM",
  "SIGNERS_NOT_ASCENDING",
  "SET_CHANGE_MISSING",
])("M-2 forged snapshots expose a verifier that ignores %s", (code) => {
  const { verify } = MessageVerifier.prototype;
  const spy = vi.spyOn(MessageVerifier.prototype, "verify");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: MessageVerifier, message) {
    const result = verify.call(this, message);
    return message.kind === "snapshot" && isRejection(result) && result.code === code
      ? ownMessage(message)
      : result;
  });
  expect(violationsOf("forged-snapshots", {})).toContain("accepted a snapshot with");
});
