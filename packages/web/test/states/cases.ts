import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { END_TO_END_DOMAINS } from "../../../../test/support/domains/domains.ts";
import { GOODS_CASES } from "./goods-cases.ts";
import { REGISTRY_CASES } from "./registry-cases.ts";
import { TRADE_CASES } from "./trade-cases.ts";

const OPTIONAL_CASES = END_TO_END_DOMAINS.map((it) => it.stateCases ?? {});

/** By the path of each kind of record. */
export const CASES: Readonly<Record<string, StateCase>> = Object.fromEntries(
  [REGISTRY_CASES, GOODS_CASES, TRADE_CASES, ...OPTIONAL_CASES].flatMap((it) => Object.entries(it)),
);
