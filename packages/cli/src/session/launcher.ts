/**
 * N-379: runs a command in the program of its chain's ledger version. Only proven state causes a switch, and a
 * process switches at most once in each direction.
 */
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { systemTimer } from "@touchmark/client";
import { MILLISECOND } from "@touchmark/core";
import {
  canReadAgain,
  namesDescriptor,
  nextProgram,
  type OtherProgram,
  previousProgram,
  withoutPassphraseFile,
} from "@touchmark/core/internal/launcher";
import { INITIAL_VERSIONS, LEDGER_VERSION, SINGLETON_KEY, type Versions, versions } from "@touchmark/state";
import { toCliError } from "../terminal/errors.ts";
import type { Io } from "../terminal/io.ts";
import { PASSPHRASE_VARIABLE } from "./key-store.ts";
import { type GlobalOptions, Session } from "./session.ts";

/** Set for the next program. Otherwise a node could send it back with a proof from just before the activation. */
const UPGRADED_VARIABLE = "TOUCHMARK_UPGRADED";
/** These use no chain, have a launcher of their own, or serve two chains that may run different versions. */
const NEWEST_COMMANDS =
  /^(?:config|devnet|key|node|channel relay|chain proof verify|chain tx decode|unit chip|unit verify-credential)(?: |$)/;
const STANDARD_INPUT = /(?:^|=)(?:-|\/dev\/stdin)$/;

const PROBE_TIMEOUT = "5s";
/** A command that starts this close to an activation waits for it, so that the rules do not change while it runs. */
const ACTIVATION_MARGIN_MS = 5_000;
const POLL_MS_MIN = 500;
const POLL_MS_WITH_OTHER_PROGRAM = 5_000;
const POLL_MS_MAX = 60_000;

/** The arguments and the environment with which a command can start again. */
interface Restart {
  readonly args: readonly string[];
  readonly env: Io["env"];
}

/** A passphrase that cannot be read again moves to the environment. Undefined if the user has typed several. */
function restartOf({ options, keys }: Session, args: readonly string[]): Restart | undefined {
  if (options.passphraseFile !== undefined && canReadAgain(options.passphraseFile)) return { args, env: {} };
  const [passphrase, ...others] = keys.knownPassphrases();
  if (others.length > 0) return undefined;
  const env = passphrase === undefined ? {} : { [PASSPHRASE_VARIABLE]: passphrase };
  return { args: withoutPassphraseFile(args), env };
}

function switchTo(io: Io, program: OtherProgram, { args, env }: Restart): void {
  if (!io.interrupted.aborted) io.execute?.({ ...program, env: { ...program.env, ...env } }, args);
}

function msUntilUpgrade({ scheduled }: Versions): number {
  if (scheduled?.upgrade.kind !== "ledger") return Number.POSITIVE_INFINITY;
  return Number(scheduled.time / MILLISECOND) - Date.now();
}

/** `--as` is not a global flag. */
function signInFlagOf(args: readonly string[]): Pick<GlobalOptions, "as"> {
  const { as } = parseArgs({ args: [...args], options: { as: { type: "string" } }, strict: false }).values;
  return typeof as === "string" ? { as } : {};
}

async function isBefore(version: number, session: Session): Promise<boolean> {
  const light = await session.light();
  const { interrupted } = session.io;
  while (light !== undefined && !interrupted.aborted) {
    const chain = (await light.read(versions, SINGLETON_KEY)).value ?? INITIAL_VERSIONS;
    if (chain.active >= version) return false;
    if (Math.abs(msUntilUpgrade(chain)) > ACTIVATION_MARGIN_MS) return true;
    await systemTimer.sleep(POLL_MS_MIN, interrupted);
  }
  return false;
}

/**
 * Call before the command is parsed, because this program may lack a command or a flag that the chain still has.
 * Unless it replaces the process, it returns the `Io` and the arguments with which to continue.
 */
export async function choosePrevious(
  io: Io,
  args: readonly string[],
  { words, options }: { readonly words: readonly string[]; readonly options: GlobalOptions },
  ownVersion = LEDGER_VERSION,
): Promise<Io & Pick<Restart, "args">> {
  const previous = previousProgram("touchmark", io.env);
  const hasPipe = [options.trust, options.apiKeyFile].some((it) => it !== undefined && !canReadAgain(it));
  const staysNewest = io.env[UPGRADED_VARIABLE] !== undefined || NEWEST_COMMANDS.test(words.join(" "));
  if (previous === undefined || staysNewest || hasPipe) return { ...io, args };

  let restart: Restart = { args, env: {} };
  try {
    // A channel's node needs a sign-in, which must not prompt here.
    const silent = { ...io, err: () => undefined, promptHidden: () => Promise.resolve(undefined) };
    const session = new Session(silent, { ...options, ...signInFlagOf(args), timeout: PROBE_TIMEOUT });
    session.leaveRoot();

    restart = restartOf(session, args) ?? restart;
    const canSwitch = !restart.args.some(namesDescriptor);
    if (canSwitch && (await isBefore(ownVersion, session))) switchTo(io, previous, restart);
  } catch (error) {
    // The command itself reports such a problem.
    if (toCliError(error) === undefined) throw error;
  }
  return { ...io, args: restart.args, env: { ...io.env, ...restart.env } };
}

interface ChainClient {
  ledgerVersions(): Promise<Versions>;
}

/** Resolves to the first proven version that needs another program, or to undefined once `signal` has aborted. */
async function waitForOtherVersion(
  chains: readonly ChainClient[],
  { pollMsMax, versionMin }: { readonly pollMsMax: number; readonly versionMin: number },
  signal: AbortSignal,
) {
  for (let waitMs = POLL_MS_MIN; ;) {
    // Not `systemTimer`, which is for waits on which a command depends.
    await setTimeout(waitMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return undefined;
    const results = await Promise.allSettled(chains.map((it) => it.ledgerVersions()));
    const proven = results.flatMap((it) => (it.status === "fulfilled" ? [it.value] : []));
    const other = proven.find((it) => it.active > LEDGER_VERSION || it.active < versionMin);
    if (other !== undefined) return other.active;
    // A node that fails may be restarting for the upgrade, so the interval grows slowly.
    if (proven.length > 0) waitMs = Math.max(POLL_MS_MIN, Math.min(pollMsMax, ...proven.map(msUntilUpgrade)));
    else waitMs = Math.min(pollMsMax, 2 * waitMs);
  }
}

/** The log message when the chain's version is no longer this program's. */
function versionChangeMessage(version: number, isInstalled: boolean, canSwitch: boolean): string {
  const change = `The chain now runs ledger version ${version}, and this program version ${LEDGER_VERSION}.`;
  const direction = version > LEDGER_VERSION ? "next" : "previous";
  if (canSwitch) return `${change} Switching to the ${direction} release.`;
  if (isInstalled) return `${change} Restart this command.`;
  return `${change} Install its release, and restart this command.`;
}

/**
 * Runs a command that lasts until it is interrupted. `serve` must end cleanly when its signal aborts. That also
 * happens when a chain activates the next version, whose program then runs the same command. If the node was
 * unreachable at the start, the chain can also turn out to need the previous program.
 */
export async function runService(
  session: Session,
  chains: readonly ChainClient[],
  serve: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { io, out } = session;
  const next = nextProgram("touchmark", io.env);
  // A program that another one has started never goes back, so switches cannot loop. Nor does a relayer.
  const mayGoBack = next === undefined && io.env[UPGRADED_VARIABLE] === undefined && chains.length === 1;
  const previous = mayGoBack ? previousProgram("touchmark", io.env) : undefined;

  const ended = new AbortController();
  let program: OtherProgram | undefined;
  let restart: Restart | undefined;
  const pollMsMax = (next ?? previous) === undefined ? POLL_MS_MAX : POLL_MS_WITH_OTHER_PROGRAM;
  const versionMin = mayGoBack ? LEDGER_VERSION : 0;
  void waitForOtherVersion(chains, { pollMsMax, versionMin }, ended.signal).then((version) => {
    if (version === undefined || ended.signal.aborted) return;
    const isLater = version > LEDGER_VERSION;
    const upgraded = next && { ...next, env: { ...next.env, [UPGRADED_VARIABLE]: "1" } };
    program = isLater ? upgraded : previous;
    restart = program && io.args && restartOf(session, io.args);
    if (restart?.args.some((it) => namesDescriptor(it) || STANDARD_INPUT.test(it))) restart = undefined;

    const message = versionChangeMessage(version, program !== undefined, restart !== undefined);
    const level = restart === undefined ? "warn" : "info";
    out.log({ level, message }, `${level}  ${message}`);
    if (restart !== undefined) ended.abort();
  });

  try {
    await serve(AbortSignal.any([io.interrupted, ended.signal]));
  } catch (error) {
    // A command that was to run until its work is done reports the stop as an error.
    if (restart === undefined) throw error;
  } finally {
    ended.abort();
  }

  if (program === undefined || restart === undefined) return;
  await io.flush();
  switchTo(io, program, restart);
}
