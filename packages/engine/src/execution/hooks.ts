/** A hook lets code call into modules that it must not import. Each such module lists a handler in its `hooks`. */
import type { Context, HookHandler } from "./module.ts";

export interface Hook<Input, Output> {
  /** Creates a handler for a module's `hooks`. */
  handler(run: (ctx: Context, input: Input) => Output): HookHandler;
  /** Runs the handlers of the ledger's modules, in the order of the modules, and returns their results. */
  call(ctx: Context, input: Input): readonly Output[];
}

export function hook<Input, Output = void>(): Hook<Input, Output> {
  type Run = (ctx: Context, input: Input) => Output;
  const functions = new Map<HookHandler, Run>();
  /** By a ledger's list of handlers, which is replaced when the custom modules change. */
  const listed = new WeakMap<readonly HookHandler[], readonly Run[]>();
  return {
    handler(run) {
      const handler = Symbol(run.name);
      functions.set(handler, run);
      return handler;
    },
    call(ctx, input) {
      const { hookHandlers } = ctx;
      let runs = listed.get(hookHandlers);
      if (runs === undefined) {
        runs = hookHandlers.flatMap((it) => functions.get(it) ?? []);
        listed.set(hookHandlers, runs);
      }
      return runs.map((run) => run(ctx, input));
    },
  };
}
