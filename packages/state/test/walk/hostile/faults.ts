/** Planted faults that each remove one defence against a hostile participant. Hostile walks must detect them all. */

import { DAY, Duration } from "@touchmark/core";
import { type Context, createRegistry, type Keyspace, type Module, type Operation } from "@touchmark/engine";
import * as records from "../../../src/index.ts";
import { MODULES } from "../../../src/ledger/ledger.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import { disputeExtensions } from "../../../src/shared/arbitration/records.ts";
import {
  NO_PLANTED_FAULT,
  type PlantedFault,
  withAlteredReads,
  withOverrides,
} from "../planted-faults/planting.ts";
import { isSame } from "../world.ts";
import type { AreaName } from "./areas.ts";

interface HostileFault extends PlantedFault {
  /** Tests search only the seeds of this area, to save time. */
  readonly area: AreaName;
  /** A part of the violation that the oracle must report. */
  readonly finding: string;
}

type Wrap = (ctx: Context) => Context;

/** Runs the operations and timers that match `handlers` with a wrapped context. */
function fault(area: AreaName, finding: string, handlers: RegExp, wrap: Wrap): HostileFault {
  const wrapped = <T extends Pick<Operation, "name" | "run">>(it: T): T => {
    const run: Operation["run"] = (ctx, fields) => it.run(wrap(ctx), fields);
    return handlers.test(it.name) ? { ...it, run } : it;
  };
  const modules = MODULES.map(({ operations, timers, ...rest }: Module) => ({
    ...rest,
    operations: Object.fromEntries(Object.values(operations).map((it) => [it.name, wrapped(it)])),
    timers: timers.map(wrapped),
  }));
  return { ...NO_PLANTED_FAULT, registry: createRegistry(modules), area, finding };
}

/** Every entry of the keyspace reads as `value`, even an absent one. */
function reading<K, V>(space: Keyspace<K, V>, value: NoInfer<V> | undefined): Wrap {
  return (ctx) => {
    const get = (other: Keyspace<K, V>, key: K) =>
      other.number === space.number ? value : ctx.get(other, key);
    return withOverrides(ctx, {
      get,
      require: (other: Keyspace<K, V>, key: K) => get(other, key) ?? ctx.require(other, key),
    });
  };
}

/** A registrar can suspend an arbiter, and no dispute waits for one. */
function withSuspendableArbiters(ctx: Context): Context {
  if (ctx.via === "timer") return reading(disputeExtensions, Duration.of(1_000n * DAY))(ctx);
  const registrar = ctx.require(records.participants, ctx.acting);
  let reads = 0;
  // The first read is for the check. Later ones are written back, so they must keep the roles.
  return withAlteredReads(ctx, records.participants, (it) =>
    !isSame(it.key, registrar.key) && reads++ === 0 ? { ...it, roles: [] } : it,
  );
}

export const HOSTILE_FAULTS: ReadonlyMap<string, HostileFault> = new Map(
  Object.entries({
    // B-3
    "stolen-lot": fault("stock", "changed without", /^shipment\.receive$/, (ctx) =>
      withAlteredReads(ctx, shipments, (it) => ({ ...it, receiver: ctx.acting })),
    ),
    // PT-3
    "output-after-consent": fault(
      "production",
      "was made without",
      /^job\.produce/,
      reading(records.partShares, { mayMake: true, withdrawnAt: undefined }),
    ),
    // AR-4, AR-5
    "default-without-arbiter": fault(
      "service",
      "ended by default",
      /^(?:core\.deposit|warranty\.claim)Ends$|^participant\.suspend$/,
      withSuspendableArbiters,
    ),
    // RT-6
    "credit-by-rival": fault("returns", "did not sign this credit note", /^credit\.issue$/, (ctx) =>
      withAlteredReads(ctx, shipments, (it) => ({ ...it, sender: ctx.acting })),
    ),
  }),
);
