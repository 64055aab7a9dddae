import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

export const ROOT = join(import.meta.dirname, "../..");

/** The compiler is a Go program. These settings trade memory for fewer garbage collections. */
export const COMPILER_ENV = { GOGC: "400", GOMEMLIMIT: "4GiB" };

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description?: string;
  /** See docs/compatibility.md. */
  readonly stability?: "beta";
  readonly license?: string;
  readonly packageManager?: string;
  readonly exports?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly private?: boolean;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
  readonly devDependencies?: unknown;
}

export function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
}

/** Returns the program's output. The error includes it too, because the compiler reports there. */
export async function run(program: string, args: readonly string[], cwd = ROOT): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { cwd, env: { ...COMPILER_ENV, ...process.env } }))
      .stdout;
  } catch (cause) {
    const hasOutput = cause instanceof Error && "stdout" in cause && "stderr" in cause;
    const output = hasOutput ? `${cause.stdout}${cause.stderr}` : "";
    throw new Error(`${program} ${args.join(" ")}:\n${output}`, { cause });
  }
}
