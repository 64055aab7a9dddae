/** The reads that belong to no domain. Over HTTP, they need the scope `tasks:read`. */
export function loadSharedReads() {
  return import("./reads.ts");
}
