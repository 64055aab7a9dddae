/**
 * N-376: a release runs one ledger version. Its archive also has a release of the previous version, in `previous/`.
 * The newer program always starts first. It replaces itself with the older one while the chain needs that, and the
 * older one does the reverse at the activation. The process id stays the same, so a supervisor sees no restart.
 */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { join } from "node:path";

type Environment = Readonly<Record<string, string | undefined>>;
export type ProgramName = "touchmark" | "touchmark-node";

/** The directory of the running release. The scripts in an archive's `bin/` set it. */
const OWN_RELEASE = "TOUCHMARK_RELEASE";
/** The directory of the release that started this one. It runs the next ledger version. */
const NEXT_RELEASE = "TOUCHMARK_NEXT_RELEASE";
/** The digests of the custom modules that the next release has loaded, in hex and separated by commas. */
export const ACCEPTED_MODULES = "TOUCHMARK_NEXT_MODULES";
/** L-1005: the digest of the next release's rules, in hex. */
export const NEXT_DIGEST = "TOUCHMARK_NEXT_DIGEST";
export const LAUNCHER_VARIABLES = [OWN_RELEASE, NEXT_RELEASE, ACCEPTED_MODULES, NEXT_DIGEST];

const PASSPHRASE_FLAG = "--passphrase-file";

export const PREVIOUS_DIRECTORY = "previous";

/** A program of another release, with the environment that it needs. */
export interface OtherProgram {
  readonly path: string;
  readonly env: Environment;
}

function programIn(release: string, name: ProgramName, env: Environment): OtherProgram | undefined {
  const path = join(release, "bin", name);
  return existsSync(path) ? { path, env } : undefined;
}

/** Undefined in an npm installation and in a checkout. */
export function previousProgram(name: ProgramName, env: Environment): OtherProgram | undefined {
  const own = env[OWN_RELEASE];
  return own ? programIn(join(own, PREVIOUS_DIRECTORY), name, { ...env, [NEXT_RELEASE]: own }) : undefined;
}

/** Returns the program `name` of the next release, if that release has started this process. */
export function nextProgram(name: ProgramName, env: Environment): OtherProgram | undefined {
  const { [NEXT_RELEASE]: next, ...others } = env;
  return next ? programIn(next, name, others) : undefined;
}

/** The program that a supervisor must start. Undefined in an npm installation and in a checkout. */
export function newestProgram(name: ProgramName, env: Environment): string | undefined {
  const release = env[NEXT_RELEASE] ?? env[OWN_RELEASE];
  return release ? join(release, "bin", name) : undefined;
}

/** Replaces this process. Only the standard streams stay open, and buffered output is lost. */
export function execute({ path, env }: OtherProgram, args: readonly string[]): never {
  process.execve?.(path, [path, ...args], env);
  throw new Error(`Cannot run ${path}: this platform cannot replace a process.`);
}

/** A switch closes such a file. */
export function namesDescriptor(argument: string): boolean {
  return /(?:^|=)\/(?:dev|proc\/self)\/fd\//.test(argument);
}

/**
 * Whether this process can read the file a second time. It cannot read a pipe again, or a file that only root can
 * read after the process has given up root (N-597).
 */
export function canReadAgain(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return statSync(file).isFile() && !namesDescriptor(file);
  } catch {
    return false;
  }
}

export function withoutPassphraseFile(args: readonly string[]): readonly string[] {
  return args.filter((it, at) => it.split("=")[0] !== PASSPHRASE_FLAG && args[at - 1] !== PASSPHRASE_FLAG);
}
