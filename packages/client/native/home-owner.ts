/**
 * N-597: The node's user controls everything in its home, such as symbolic links and the code of modules. If
 * root used the home, a compromised node could therefore run code as root, or replace any file.
 */
import { existsSync, lstatSync, statSync } from "node:fs";
import { join } from "node:path";

const NO_GROUP = 65_534;

export interface User {
  readonly uid: number;
  readonly gid: number;
}

/**
 * The user other than root who owns the home. Undefined if root owns it, or there is no home. On a mounted
 * volume, root may own only the top directory.
 */
export function unprivilegedOwnerOf(home: string): User | undefined {
  return (
    [home, join(home, "data"), join(home, "config")]
      .filter(existsSync)
      // A user who owns a symbolic link can point it at a directory of root.
      .flatMap((it) => [statSync(it), lstatSync(it)])
      .find((it) => it.uid !== 0)
  );
}

/** Cannot be undone. The user changes last, because only root may change the groups. */
export function becomeUser({ uid, gid }: User): void {
  if (process.getuid?.() === uid) return;
  process.setgroups?.([]);
  // `chown USER` leaves the group root, which the user does not have.
  process.setgid?.(gid === 0 ? NO_GROUP : gid);
  process.setuid?.(uid);
}
