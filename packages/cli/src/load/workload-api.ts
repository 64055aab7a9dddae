/** `@touchmark/cli/workload`: the interface of a workload file. See docs/guide/load-testing.md. */
import type { Api, SignedTransaction } from "@touchmark/client";
import type { Id, Prng } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import type { Request } from "./load-run.ts";
import { requireSuccess } from "./workload.ts";

export type { Request };

/** The source of requests in one generator process. */
export interface Workload {
  /** Sends request number `seq` of the test. `random` depends only on `seq` and the test's seed. */
  request(seq: number, random: Prng): Request;
  /** Runs before the test, and throws if the setup is wrong. By default, one request must succeed. */
  preflight?(random: Prng): Promise<void>;
  /** Completes the orders or flows that the test left open. Returns how many remain open. */
  finish?(): Promise<number>;
}

export interface Account {
  /** The key's name. */
  readonly name: string;
  readonly id: Id<"acct">;
  /** A client for each node, which signs in with this key. */
  readonly apis: readonly Api[];
  /** Signs one transaction, sends it to the next node in turn and waits for finality. A refusal is thrown. */
  submit(...ops: readonly Op[]): Promise<SignedTransaction>;
  /** A new client for `@touchmark/tasks`. It accepts all terms without confirmation. */
  client(): TaskClient;
}

export interface WorkloadContext {
  /** In the order of `keys`. */
  readonly accounts: readonly Account[];
  account(name: string): Account;
}

export interface WorkloadDefinition<Data = unknown> {
  /** The names of the keys that the workload uses. */
  readonly keys: readonly string[];
  /** Runs once before the test. Its result is copied to each process, so it must be plain data. */
  setup?(context: WorkloadContext): Data | Promise<Data>;
  /** Runs once for the preflight, and once in each generator process. */
  start(context: WorkloadContext, data: Data): Workload;
  /** Runs once after the report, even if the test failed. */
  teardown?(context: WorkloadContext, data: Data): unknown;
}

/** A workload file's default export. */
export function defineWorkload<Data = undefined>(
  definition: WorkloadDefinition<Data>,
): WorkloadDefinition<Data> {
  return definition;
}

/** Starts `run` as one request, which the report lists under `action`. It succeeds unless `run` throws. */
export function step(action: string, run: () => Promise<unknown>, { isRead = false } = {}): Request {
  const send = async () => {
    const work = run();
    // Otherwise a missing `return` would count as an immediate success.
    if (work === undefined) throw new TypeError(`the step ${action} must return a promise`);
    await work;
    return "ok";
  };
  return { action, isRead, result: send() };
}

/** The preflight and the clean-up run each flow to its end. */
const FLOW_STEPS_MAX = 1_000;

interface Flow {
  readonly steps: Iterator<Request, unknown, undefined>;
  sent: number;
}

/**
 * A workload whose steps depend on each other. Each request is the next step of a flow that is not waiting for a
 * response, or starts a new flow. A flow ends at its first failure.
 */
export function flows(start: (random: Prng) => Flow["steps"]): Workload {
  const ready: Flow[] = [];
  let abandoned = 0;
  const advance = (flow: Flow): Request | undefined => {
    if (flow.sent++ > FLOW_STEPS_MAX) throw new Error(`a flow must end within ${FLOW_STEPS_MAX} steps`);
    const next = flow.steps.next();
    if (next.done === true) return undefined;
    if (!(next.value?.result instanceof Promise)) {
      throw new TypeError("a flow must be a function* that yields the results of step()");
    }
    const end = (isOk: boolean) => {
      if (isOk) ready.push(flow);
      else if (flow.sent > 1) abandoned++;
    };
    next.value.result.then(
      (code) => end(code === "ok"),
      () => end(false),
    );
    return next.value;
  };
  const resume = (): Request | undefined => {
    for (let flow = ready.shift(); flow !== undefined; flow = ready.shift()) {
      const resumed = advance(flow);
      if (resumed !== undefined) return resumed;
    }
    return undefined;
  };
  const request = (_: number, random: Prng): Request => {
    const next = resume() ?? advance({ steps: start(random), sent: 0 });
    if (next === undefined) throw new TypeError("a flow must yield at least one step");
    return next;
  };
  return {
    request,
    async preflight(random) {
      for (let next: Request | undefined = request(0, random); next !== undefined; next = resume()) {
        await requireSuccess(next);
      }
    },
    async finish() {
      while (ready.length > 0) {
        await Promise.allSettled(ready.splice(0).map(async (it) => await advance(it)?.result));
      }
      return abandoned;
    },
  };
}
