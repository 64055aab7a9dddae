import type { Fields } from "@touchmark/core";
import {
  type Context,
  createRegistry,
  Engine,
  type EngineOptions,
  type Keyspace,
  type Module,
  type Operation,
  type Registry,
  type TimerDefinition,
} from "@touchmark/engine";
import { registry as ledgerRegistry, MODULES } from "../../../src/ledger/ledger.ts";

/** The registry and engine that a walk runs on, with one check deliberately removed. */
export interface PlantedFault {
  readonly registry: Registry;
  readonly createEngine: (options: EngineOptions) => Engine;
}

/** A story, or a case in `refusals`, that passes on the real ledger and fails with a planted fault. */
export type DirectTest = { readonly story: string } | { readonly transition: string; readonly code: string };

export const NO_PLANTED_FAULT: PlantedFault = {
  registry: ledgerRegistry,
  createEngine: (options) => new Engine(options),
};

/** Wraps the context, replacing some of its members. */
export function withOverrides(ctx: Context, members: Readonly<Record<string, unknown>>): Context {
  return new Proxy(ctx, {
    get(target, name) {
      if (typeof name === "string" && Object.hasOwn(members, name)) return members[name];
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

/** Wraps the context so that reads from one keyspace pass through `transform`. */
export function withAlteredReads<K, V>(
  ctx: Context,
  space: Keyspace<K, V>,
  cleared: (value: V) => NoInfer<V> | undefined,
): Context {
  const get = (other: Keyspace<K, V>, key: K) => {
    const value = ctx.get(other, key);
    return other.number === space.number && value !== undefined ? cleared(value) : value;
  };
  const require = (other: Keyspace<K, V>, key: K) => get(other, key) ?? ctx.require(other, key);
  return withOverrides(ctx, { get, require });
}

type Run<F extends Fields> = Operation<F>["run"];

/** All modules, with the implementation of one operation replaced. */
export function modulesWith<F extends Fields>(operation: Operation<F>, run: Run<F>): readonly Module[] {
  const faulty = { ...operation, run };
  const { name } = operation;
  return MODULES.map((it) =>
    Object.hasOwn(it.operations, name) ? { ...it, operations: { ...it.operations, [name]: faulty } } : it,
  );
}

export function withOperation<F extends Fields>(operation: Operation<F>, run: Run<F>): PlantedFault {
  return { ...NO_PLANTED_FAULT, registry: createRegistry(modulesWith(operation, run)) };
}

/** Runs every operation of one module with a wrapped context. */
export function withModule(target: Module, wrap: (ctx: Context) => Context): PlantedFault {
  const operations = Object.entries(target.operations).map(([name, it]): [string, Operation] => [
    name,
    { ...it, run: (ctx, fields) => it.run(wrap(ctx), fields) },
  ]);
  const faulty = { ...target, operations: Object.fromEntries(operations) };
  const modules = MODULES.map((it) => (it.name === target.name ? faulty : it));
  return { ...NO_PLANTED_FAULT, registry: createRegistry(modules) };
}

export function withTimer<F extends Fields>(timer: TimerDefinition<F>, run: Run<F>): PlantedFault {
  const faulty = { ...timer, run };
  const modules = MODULES.map((it) => ({
    ...it,
    timers: it.timers.map((other) => (other.name === timer.name ? faulty : other)),
  }));
  return { ...NO_PLANTED_FAULT, registry: createRegistry(modules) };
}
