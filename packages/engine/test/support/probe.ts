import { digestSchema } from "@touchmark/core";
import {
  type Context,
  createRegistry,
  type EventDefinition,
  type Module,
  operation,
  type RefusalCode,
  type Registry,
} from "@touchmark/engine";
import { codeOf, type TestChain } from "./chain.ts";
import { digestOf } from "./parties.ts";
import { TEST_RIGHTS } from "./rights.ts";
import { TEST_MODULES } from "./test-domain.ts";

type Body = (ctx: Context) => void;

/** Probe functions, keyed by the digest that the operation carries. */
const bodies = new Map<string, Body>();

/**
 * The modules plus an operation that runs a function passed to `probe`. Used to test functions that
 * modules export to each other.
 */
export function probeRegistry(
  codes: readonly RefusalCode[],
  events: readonly EventDefinition[] = [],
  modules: readonly Module[] = TEST_MODULES,
): Registry {
  const run = operation({
    name: "probe.run",
    number: 65_000,
    fields: { body: digestSchema },
    who: "a test",
    rights: TEST_RIGHTS,
    description: "–",
    codes,
    events,
    run: (ctx, { body }) => bodies.get(Buffer.from(body).toString("hex"))?.(ctx),
  });
  return createRegistry([...modules, { name: "probe", operations: { "probe.run": run }, timers: [] }]);
}

/** Runs `body` as an operation of this participant and returns the result code. */
export function probe(ledger: TestChain, by: string, body: Body): string {
  const name = digestOf(`probe ${bodies.size}`);
  bodies.set(Buffer.from(name).toString("hex"), body);
  return codeOf(ledger.sendAny({ by, ops: [{ kind: "probe.run", body: name }] }));
}
