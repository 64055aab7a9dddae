import type { Rights } from "../../src/store/rights.ts";

/** For operations that exist only in tests. */
export const TEST_RIGHTS: Rights = { staff: [], session: "scoped", essential: false };
