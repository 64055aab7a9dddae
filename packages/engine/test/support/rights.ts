import type { Rights } from "@touchmark/engine";

/** For operations that exist only in tests. */
export const TEST_RIGHTS = { staff: [], session: "scoped", essential: false } as const satisfies Rights;
