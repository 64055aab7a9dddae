import { createLedger, type Ledger, type OpOf, type Registry } from "@touchmark/engine";
import { DOMAINS } from "../domains.ts";
import { catalog } from "../records/all.ts";

type BuiltInModule = (typeof DOMAINS)[number]["modules"][number];

export const MODULES: readonly BuiltInModule[] = DOMAINS.flatMap<BuiltInModule>((it) => it.modules);

/** Any operation of the ledger with its fields, as written when building a transaction. */
export type Op = OpOf<typeof DOMAINS>;

export const manufacturingLedger: Ledger = createLedger(DOMAINS, catalog);

export const registry: Registry = manufacturingLedger.registry;
