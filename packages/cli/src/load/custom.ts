/** Runs a user's workload file. Nothing has checked its types, and its steps may never end. */
import { setMaxListeners } from "node:events";
import { setImmediate } from "node:timers/promises";
import { InputError, refusalTitle } from "@touchmark/client";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { acceptAnyTerms, TaskClient } from "@touchmark/tasks";
import { STEP_TIMEOUT } from "./load-run.ts";
import {
  afterCleanUpTime,
  apisOf,
  builderOf,
  itemAt,
  onAbort,
  type Party,
  requireSuccess,
  submit,
  type TaskAccess,
  taskOptionsOf,
} from "./workload.ts";
import type { Account, Workload, WorkloadContext } from "./workload-api.ts";
import { importWorkload, inWorkload } from "./workload-file.ts";

/** Each action has its own histogram and its own row in the report. */
const ACTIONS_MAX = 100;
/** A step may take this multiple of `--timeout`, so that a request in it times out first. */
const STEP_TIMEOUT_FACTOR = 3;
/** The preflight and the completion of open flows take several steps. */
const PHASE_TIMEOUT_FACTOR = 10;
/** A setup or a teardown may handle many records. */
const HOOK_TIMEOUT_MS = 3_600_000;

interface CustomAccess extends TaskAccess {
  readonly path: string;
  readonly parties: readonly Party[];
}

export interface CustomPlan extends CustomAccess {
  readonly kind: "custom";
  /** The result of the workload's setup. */
  readonly data: unknown;
}

function accountOf(access: TaskAccess, party: Party, signal: AbortSignal): Account {
  const { name, id, key } = party;
  const apis = apisOf(access.nodes, party);
  const builder = builderOf(access.nodes, key, apis);
  let turn = 0;
  return {
    name,
    id,
    apis,
    async submit(...ops) {
      const transaction = builder.build(...ops);
      const { code } = await submit(itemAt(apis, turn++), transaction, signal);
      if (code === "ok") return transaction;
      const kinds = [...new Set(ops.map((it) => it.kind))].join(", ");
      throw new InputError(`${kinds} by ${name}: ${refusalTitle(code) ?? code}`, "", code);
    },
    client: () =>
      new TaskClient({
        ...taskOptionsOf(access, party, signal),
        apis,
        crypto: NATIVE_CRYPTO,
        confirm: acceptAnyTerms,
      }),
  };
}

function contextOf(access: CustomAccess, signal: AbortSignal): WorkloadContext {
  const accounts = access.parties.map((it) => accountOf(access, it, signal));
  const byName = new Map(accounts.map((it) => [it.name, it]));
  const account = (name: string) => {
    const found = byName.get(name);
    if (found === undefined) throw new Error(`${name} is not listed in the workload's keys`);
    return found;
  };
  return { accounts, account };
}

function inHook<T>(name: string, signal: AbortSignal, run: () => Promise<T>): Promise<T> {
  return inWorkload(name, () => withTimeout(run(), HOOK_TIMEOUT_MS, signal));
}

export async function setUpCustom(access: CustomAccess, signal: AbortSignal): Promise<CustomPlan> {
  const definition = await importWorkload(access.path);
  const data = await inHook("setup", signal, async () => {
    const result = await definition.setup?.(contextOf(access, signal));
    try {
      return structuredClone(result);
    } catch (cause) {
      throw new Error("its result must be plain data, without functions, accounts or clients", { cause });
    }
  });
  return { kind: "custom", ...access, data };
}

export async function tearDownCustom(plan: CustomPlan, stopped: AbortSignal): Promise<void> {
  const definition = await importWorkload(plan.path);
  const signal = afterCleanUpTime(stopped);
  await inHook(
    "teardown",
    signal,
    async () => await definition.teardown?.(contextOf(plan, signal), plan.data),
  );
}

async function withTimeout<T>(work: Promise<T>, ms: number, signal: AbortSignal): Promise<T> {
  const ended = Promise.withResolvers<never>();
  const abort = () => ended.reject(new InputError("it was interrupted", "", "ABORTED"));
  const timer = setTimeout(
    () => ended.reject(new InputError(`it did not end within ${ms} ms`, "", STEP_TIMEOUT)),
    ms,
  );
  onAbort(signal, abort);
  // Steps that end at once would otherwise keep a closed loop from ever running a timer.
  const nextTurn = setImmediate();
  try {
    return await Promise.race([work, ended.promise]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
    await nextTurn;
  }
}

export async function startCustom(plan: CustomPlan, stopped: AbortSignal): Promise<Workload> {
  const definition = await importWorkload(plan.path);
  const signal = afterCleanUpTime(stopped);
  const { timeoutMs } = plan.nodes;
  setMaxListeners(0, signal);
  const workload = await inHook("start", signal, async () => {
    const started = await definition.start(contextOf(plan, signal), plan.data);
    if (typeof started?.request === "function") return started;
    throw new TypeError("it must return { request } or the result of flows()");
  });
  const actions = new Set<string>();
  const request: Workload["request"] = (seq, random) => {
    const sent = workload.request(seq, random);
    if (typeof sent?.action !== "string" || !(sent.result instanceof Promise)) {
      throw new TypeError("request() must return the result of step(), and must not be async");
    }
    const hasTooMany = actions.add(sent.action).size > ACTIONS_MAX;
    const result = withTimeout(sent.result, STEP_TIMEOUT_FACTOR * timeoutMs, signal).finally(() => {
      if (hasTooMany) throw new Error(`its steps have more than ${ACTIONS_MAX} different names`);
    });
    return { ...sent, result };
  };
  const phase = <T>(name: string, run: () => Promise<T>) =>
    inWorkload(name, () => withTimeout(run(), PHASE_TIMEOUT_FACTOR * timeoutMs, signal));
  return {
    request,
    preflight: (random) =>
      phase("the preflight", () =>
        workload.preflight === undefined ? requireSuccess(request(0, random)) : workload.preflight(random),
      ),
    finish: () => phase("finish", async () => (await workload.finish?.()) ?? 0),
  };
}
