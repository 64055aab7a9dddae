import { must } from "@touchmark/core";
import * as tm from "@touchmark/state/module";
import { expect, test, vi } from "vitest";
import { categoryOf, causeOf, NodeError } from "../../src/runtime/errors.ts";
import { deserializeError, serializeError } from "../../src/runtime/worker-rpc.ts";

const ORIGIN = { code: "EXECUTOR_FAILED", at: "executor" } as const;

/** The error that the main thread receives when a custom operation or timer runs `run`. */
function failureOf(via: "key" | "timer", run: () => void): NodeError {
  const common = { fields: {}, description: "Fails.", run };
  const { operations, timers } = tm.customModule({
    manifest: { name: "tips", keyspaces: [], commands: { tip: "Give tips" }, refusals: {} },
    operations: [tm.operation({ ...common, name: "tip.give", number: 30_000, who: "Anyone" })],
    timers: [tm.timer({ ...common, name: "tip.expire", number: 30_001 })],
  });
  const handler = vi.fn(must(via === "timer" ? timers[0] : operations["tip.give"], "a handler").run);
  expect(() => Reflect.apply(handler, undefined, [{ via, height: 42 }, {}])).toThrow();
  return deserializeError(serializeError(handler.mock.results[0]?.value, ORIGIN));
}

function throwing(value: unknown): () => never {
  return () => {
    throw value;
  };
}

test.each([
  ["key", throwing(new TypeError("no tip")), "operation tip.give, height 42: no tip"],
  ["timer", throwing("a string"), "timer tip.expire, height 42: a string"],
  ["key", () => tm.refuse("FROZEN"), "operation tip.give, height 42: tip.give refused with FROZEN"],
] as const)(
  "N-478 failure %# names the module, the handler, the height and the exception",
  (via, run, text) => {
    const error = failureOf(via, run);
    expect([error.code, categoryOf(error.code)]).toEqual(["MODULE_FAILED", "halted"]);
    expect(error.message).toContain(`module tips, ${text}`);
    expect(error.message).toContain("Restarting will not help");
  },
);

test("N-478 storage damage within a module keeps its code", () => {
  const damage = new NodeError("STORE_CORRUPT", { at: "/data" });
  expect(failureOf("key", throwing(damage))).toMatchObject({ code: damage.code, message: damage.message });
});

test("any other crash of the executor keeps its stack trace for the log", () => {
  const error = deserializeError(serializeError(new TypeError("a bug"), ORIGIN));
  expect(error.code).toBe("EXECUTOR_FAILED");
  expect(causeOf(error)).toMatch(/TypeError: a bug\n.*module-failure\.test\.ts/);
});
