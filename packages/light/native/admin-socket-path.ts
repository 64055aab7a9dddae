import { join } from "node:path";

/** A node and the tools on its host must agree on this path. */
export function adminSocketPath(home: string): string {
  return join(home, "data", "admin.sock");
}
