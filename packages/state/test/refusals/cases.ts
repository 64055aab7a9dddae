import { DAY, type Id, must } from "@touchmark/core";
import type { RefusalCode } from "../../src/engine/codes.ts";
import { parameters } from "../../src/engine/parameters.ts";
import { type Participant, participants } from "../../src/modules/identity/records.ts";
import { done, later, proofOf } from "../modules/identity/world.ts";
import type { Ledger, LedgerOptions } from "../support/ledger.ts";
import { keyOf } from "../support/parties.ts";
import type { Coverage } from "../support/transition-table.ts";

export interface Case {
  /** An operation or a timer. */
  readonly transition: string;
  /** What comes of it: the code of a refusal, or `ok`. */
  readonly code: string;
  run(coverage: Coverage): void;
}

/** For each transition and what may come of it: the least that must be done for it. */
type Tables<World> = Readonly<
  Record<string, { readonly [Code in RefusalCode | "ok"]?: (world: World) => unknown }>
>;

/** Each case has a world of its own, so that none leans on another. */
export function casesOf<World>(
  begin: (options: LedgerOptions) => World,
  tables: Tables<World>,
): readonly Case[] {
  return Object.entries(tables).flatMap(([transition, codes]) =>
    Object.entries(codes).map(([code, provoke]) => ({
      transition,
      code,
      run: (coverage: Coverage) => void provoke(begin({ coverage })),
    })),
  );
}

export function change(ledger: Ledger, name: string, changes: Partial<Participant>): void {
  const id = ledger.id(name);
  ledger.plant(participants, id, { ...must(ledger.view.get(participants, id), name), ...changes });
}

export function close(ledger: Ledger, name: string): void {
  change(ledger, name, { status: "CLOSED" });
}

export function dropRoles(ledger: Ledger, name: string): void {
  change(ledger, name, { roles: [] });
}

/** As many open objects as anybody may have. */
export function fill(ledger: Ledger, name: string): void {
  change(ledger, name, { openObjects: 10_000 });
}

export function unverify(ledger: Ledger, name: string): void {
  change(ledger, name, { status: "UNVERIFIED", memberSince: undefined });
}

/** From here on the two are one legal person. */
export function unite(ledger: Ledger, name: string, as: string): void {
  const { legalDigest } = must(ledger.view.get(participants, ledger.id(as)), as);
  change(ledger, name, { legalDigest });
}

export function openRegistration(ledger: Ledger): void {
  ledger.plant(parameters, 6, { kind: "number", value: 1 });
}

/** A session `gate` of this participant, with a limit of 1 EUR. */
export function session(ledger: Ledger, of: string, op: number, objects?: readonly Id<"lot">[]): "gate" {
  const proof = proofOf(ledger, "session", "gate", ledger.id(of));
  const limits = [{ currency: "EUR", left: 1 }];
  const scope = { ops: [op], objects, limits, until: later(ledger, DAY) };
  done(ledger, of, { kind: "session.grant", key: keyOf("gate"), ...scope, proof });
  return "gate";
}

/** A key with a part of small order (W-26). */
const UNFIT = new Uint8Array(32).with(0, 1);

/** What becomes of another key in the place of the one that was proven to be held. */
export function keyRefusals<World>(send: (world: World, key: Uint8Array) => unknown) {
  return {
    KEY_USED: (world: World) => send(world, keyOf("Otto")),
    KEY_UNFIT: (world: World) => send(world, UNFIT),
    POSSESSION_UNPROVEN: (world: World) => send(world, keyOf("nobody's")),
  };
}
