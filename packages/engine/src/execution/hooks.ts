/** A hook lets code call into modules that it must not import. Each such module lists a handler in its `hooks`. */
import type { Context, HookHandler } from "./module.ts";

export interface Hook<Input, Output> {
  /** Creates a handler for a module's `hooks`. */
  handler(run: (ctx: Context, input: Input) => Output): HookHandler;
  /** Runs the handlers of the ledger's modules, in the order of the modules, and returns their results. */
  call(ctx: Context, input: Input): readonly Output[];
}

export function hook<Input, Output = void>(): Hook<Input, Output> {
  const functions = new Map<HookHandler, (ctx: Context, input: Input) => Output>();
  return {
    handler(run) {
      const handler = Symbol(run.name);
      functions.set(handler, run);
      return handler;
    },
    call: (ctx, input) =>
      ctx.hookHandlers.flatMap((it) => functions.get(it) ?? []).map((run) => run(ctx, input)),
  };
}
