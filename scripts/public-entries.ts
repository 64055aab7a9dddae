import { globSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { ROOT, readManifest } from "./release/checkout.ts";

interface PublicEntry {
  /** Such as "@touchmark/tasks/trade". */
  readonly specifier: string;
  readonly file: string;
}

/** The entry points of a package, except the internal ones. A `*` stands for the name of the file's directory. */
export function publicEntries(name: string): readonly PublicEntry[] {
  const directory = join(ROOT, "packages", name);
  return Object.entries(readManifest(directory).exports ?? {})
    .filter(([entry]) => !entry.startsWith("./internal"))
    .flatMap(([entry, pattern]) =>
      globSync(pattern, { cwd: directory })
        .sort((a, b) => (a < b ? -1 : 1))
        .map((file) => ({
          specifier: `@touchmark/${name}${entry.slice(1).replace("*", basename(dirname(file)))}`,
          file: join(directory, file),
        })),
    );
}
