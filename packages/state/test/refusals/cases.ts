import { must } from "@touchmark/core";
import { ESSENTIAL_OBJECTS, parameters, participants, type RefusalCode } from "@touchmark/engine";
import type { CustomRefusalCode } from "@touchmark/engine/testing";
import { change } from "../../../engine/test/modules/identity/world.ts";
import { forkWorld } from "../support/fork-world.ts";
import type { Ledger, LedgerOptions } from "../support/ledger.ts";
import { keyOf } from "../support/parties.ts";
import { addCoverage, type Coverage } from "../support/transition-table.ts";

export { change, session } from "../../../engine/test/modules/identity/world.ts";

export interface Case {
  /** The name of an operation or timer. */
  readonly transition: string;
  /** The expected refusal code, or "ok". */
  readonly code: string;
  /** With `options`, the case builds a new world on that kind of ledger. */
  run(coverage: Coverage, options?: LedgerOptions): void;
}

export type BuiltInCode = Exclude<RefusalCode, CustomRefusalCode>;

/** For each transition and outcome, the minimal steps that produce it. */
type Tables<World> = Readonly<
  Record<string, { readonly [Code in BuiltInCode | "ok"]?: (world: World) => unknown }>
>;

/** Each case runs in its own copy of the world, so that cases are independent. */
export function casesOf<World>(
  createWorld: (options: LedgerOptions) => World,
  tables: Tables<World>,
): readonly Case[] {
  const setUp: Coverage = new Map();
  let original: World | undefined;
  const worldFor = (transition: string, coverage: Coverage): World => {
    original ??= createWorld({ coverage: setUp });
    // A case must observe every run of its transition, including those of the set-up.
    if (setUp.has(transition)) return createWorld({ coverage });
    addCoverage(coverage, setUp);
    return forkWorld(original, coverage);
  };
  return Object.entries(tables).flatMap(([transition, codes]) =>
    Object.entries(codes).map(([code, provoke]) => ({
      transition,
      code,
      run: (coverage: Coverage, options?: LedgerOptions) =>
        void provoke(
          options === undefined ? worldFor(transition, coverage) : createWorld({ ...options, coverage }),
        ),
    })),
  );
}

export function close(ledger: Ledger, name: string): void {
  change(ledger, name, { status: "CLOSED" });
}

export function dropRoles(ledger: Ledger, name: string): void {
  change(ledger, name, { roles: [] });
}

/** Sets the participant's open objects to the maximum. */
export function exhaustOpenObjects(ledger: Ledger, name: string): void {
  change(ledger, name, { openObjects: 10_000 + ESSENTIAL_OBJECTS });
}

export function unverify(ledger: Ledger, name: string): void {
  change(ledger, name, { status: "UNVERIFIED", memberSince: undefined });
}

/** Makes the two participants the same legal entity. */
export function mergeLegalEntities(ledger: Ledger, name: string, as: string): void {
  const { legalDigest } = must(ledger.view.get(participants, ledger.id(as)), as);
  change(ledger, name, { legalDigest });
}

export function openRegistration(ledger: Ledger): void {
  ledger.plant(parameters, 6, { kind: "number", value: 1 });
}

/** A key with a small-order component (W-26). */
const SMALL_ORDER_KEY = new Uint8Array(32).with(0, 1);

/** The refusals caused by substituting another key for the one whose possession was proven. */
export function keyRefusals<World>(send: (world: World, key: Uint8Array) => unknown) {
  return {
    KEY_USED: (world: World) => send(world, keyOf("Otto")),
    KEY_INVALID: (world: World) => send(world, SMALL_ORDER_KEY),
    POSSESSION_UNPROVEN: (world: World) => send(world, keyOf("nobody's")),
  };
}
