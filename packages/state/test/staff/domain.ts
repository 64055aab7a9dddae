import type { Id } from "@touchmark/core";
import type { Keyspace, Named } from "@touchmark/engine";
import type { Ledger } from "../support/ledger.ts";
import type { NamedScene } from "./scenes.ts";

export interface Answer {
  readonly by: Id<"acct"> | undefined;
  readonly op: Named;
}

/** Returns the records that the staff action has written. */
export type Changed = <K, V>(space: Keyspace<K, V>) => readonly (readonly [K, V])[];

/** An optional domain's part in the search for losses that staff can cause. */
export interface StaffDomain {
  /** The scenes that none of its stories has. */
  scenes(): Iterable<NamedScene>;
  /** How the other side accepts what staff have offered. */
  answers?(changed: Changed): Iterable<Answer>;
  /** The operations of those answers. Each must succeed in some scene. */
  readonly acceptances?: readonly string[];
  /** The cents that the company owes. */
  debts?(ledger: Ledger, company: Id<"acct">): number;
  /** The cents that the company is owed. */
  claims?(ledger: Ledger, company: Id<"acct">): number;
}
