import { assert, Nanos } from "@touchmark/core";
import { Engine, type EngineOptions } from "../../../src/engine/engine.ts";
import { RecentTransactions } from "../../../src/engine/recent-transactions.ts";
import { Overlay } from "../../../src/store/overlay.ts";

// Members that are nobody's business but the engine's: they are looked up by name, and none is there by chance.

function recentOf(engine: Engine): RecentTransactions {
  const recent: unknown = Reflect.get(engine, "recent");
  assert(recent instanceof RecentTransactions, "an engine remembers recent blocks");
  return recent;
}

function overlayOf(engine: Engine): Overlay {
  const overlay: unknown = Reflect.get(engine, "overlay");
  assert(overlay instanceof Overlay, "an engine has an overlay");
  return overlay;
}

/** L-9: nobody has a quota. */
export function withoutQuota(options: EngineOptions): Engine {
  const engine = new Engine(options);
  recentOf(engine).spent = () => 0;
  return engine;
}

/** L-4: a name may be used again. */
export function withoutReplays(options: EngineOptions): Engine {
  const engine = new Engine(options);
  recentOf(engine).isReplay = () => false;
  return engine;
}

/** L-5: what the operations before the one that failed have written stays. */
export function withoutRevert(options: EngineOptions): Engine {
  const engine = new Engine(options);
  const overlay = overlayOf(engine);
  const revert = overlay.revert.bind(overlay);
  overlay.revert = (mark) => (mark === 0 ? overlay.commit() : revert(mark));
  return engine;
}

/** L-10: a timer runs before the transactions of its own nanosecond. */
export function withTimersEarly(options: EngineOptions): Engine {
  const engine = new Engine(options);
  const run: unknown = Reflect.get(engine, "runTimers");
  assert(typeof run === "function", "an engine runs timers");
  const early = (isDue: (due: Nanos) => boolean) =>
    Reflect.apply(run, engine, [(due: Nanos) => isDue(due) || isDue(Nanos.of(due - 1n))]);
  Reflect.set(engine, "runTimers", early);
  return engine;
}
