import { readFileSync } from "node:fs";
import { type ParseArgsConfig, parseArgs } from "node:util";
import { KeyFileError } from "@touchmark/client/native";
import { Height, nearest } from "@touchmark/core";
import { type AuditListener, type AuditSummary, auditHome } from "../admin/audit/audit-home.ts";
import { UPKEEP_COMMANDS, UPKEEP_USAGE, type UpkeepCall, wordsOf } from "../admin/commands.ts";
import { peerOfText } from "../config/config.ts";
import { homeOf, makeHome, openHome } from "../config/home.ts";
import { recoverHome } from "../config/recover.ts";
import { flagOf, SETTING_NAMES, SETTINGS, type SettingName } from "../config/settings.ts";
import { NodeError } from "../runtime/errors.ts";
import { keepHeapsSmall } from "../runtime/heaps.ts";
import { runSigner } from "../signer/run-signer.ts";
import { Log } from "../telemetry/log.ts";
import { TouchmarkNode } from "./node.ts";

/** What a program has of its surroundings. */
export interface ProgramIo {
  readonly env: Readonly<Record<string, string | undefined>>;
  out(text: string): void;
  err(text: string): void;
  /** Calls back at the first wish to stop. */
  onSignal(stop: () => void): void;
}

/** N-13: 0 as asked; 1 a mistake of the program, or one that an audit has found; 2 arguments; 3 home, keys or genesis; 4 disk; 5 network; 6 halted. */
const EXIT = { done: 0, mistake: 1, usage: 2, home: 3, disk: 4, network: 5, halted: 6 } as const;

const USAGE = `Usage: touchmark-node init --home DIR --genesis FILE [--validator-key FILE] [--peer KEY@ADDRESS]...
                           [--passphrase-file FILE | --insecure-plain-keys] [settings]
       touchmark-node start --home DIR [--passphrase-file FILE] [settings]
       touchmark-node signer --home DIR [--new] [--socket PATH] [--passphrase-file FILE]
       touchmark-node recover --home DIR [--passphrase-file FILE | --insecure-plain-keys]
       touchmark-node audit order --home DIR [--from HEIGHT] [--to HEIGHT] [--json]
${UPKEEP_USAGE}
A passphrase may also come by TOUCHMARK_PASSPHRASE. Settings, which go before TOUCHMARK_... and config.toml:
${SETTING_NAMES.map((name) => `  ${flagOf(name).padEnd(24)} ${SETTINGS[name].about}`).join("\n")}
`;

const VERBS = ["init", "start", "recover", "signer", "audit order", ...UPKEEP_COMMANDS.keys()].join(", ");

class UsageError extends Error {}

const OPTIONS = {
  home: { type: "string" },
  genesis: { type: "string" },
  "validator-key": { type: "string" },
  peer: { type: "string", multiple: true },
  "passphrase-file": { type: "string" },
  "insecure-plain-keys": { type: "boolean" },
  from: { type: "string" },
  to: { type: "string" },
  snapshot: { type: "string" },
  backup: { type: "string" },
  signatures: { type: "boolean" },
  json: { type: "boolean" },
  new: { type: "boolean" },
  socket: { type: "string" },
  help: { type: "boolean" },
  ...Object.fromEntries(SETTING_NAMES.map((name) => [flagOf(name).slice(2), { type: "string" } as const])),
} as const satisfies ParseArgsConfig["options"];

const SWITCHES: ReadonlySet<string> = new Set(["help", "insecure-plain-keys", "json", "new", "signatures"]);

type Values = Readonly<Record<string, string | boolean | readonly (string | boolean)[] | undefined>>;

interface Said {
  readonly values: Values;
  readonly verb: string;
  /** What stands behind the command's words. */
  readonly rest: readonly string[];
}

function parsed(args: readonly string[]): Said {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options: OPTIONS,
    strict: false,
    allowPositionals: true,
    tokens: true,
  });
  for (const token of tokens) {
    if (token.kind !== "option") continue;
    if (!Object.hasOwn(OPTIONS, token.name)) {
      throw new UsageError(
        `${token.rawName} is no flag. Is --${nearest(token.name, Object.keys(OPTIONS))} meant?`,
      );
    }
    const isSwitch = SWITCHES.has(token.name);
    if (isSwitch !== (token.value === undefined)) {
      throw new UsageError(`${token.rawName} ${isSwitch ? "takes no value" : "needs a value"}`);
    }
  }
  const words = positionals[0] === "audit" ? 2 : wordsOf(positionals[0]);
  const verb = positionals.slice(0, words).join(" ");
  const rest = positionals.slice(words);
  const other = rest[verb === "debug diff" ? 2 : 0];
  if (other !== undefined) throw new UsageError(`what is ${other} for?`);
  return { values, verb, rest };
}

function text(values: Values, name: string): string | undefined {
  const value = values[name];
  return typeof value === "string" ? value : undefined;
}

function settingsOf(values: Values): Readonly<Partial<Record<SettingName, string>>> {
  const said = SETTING_NAMES.flatMap((name) => {
    const value = text(values, flagOf(name).slice(2));
    return value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(said);
}

function passphraseOf(values: Values, env: ProgramIo["env"]): string | undefined {
  const file = text(values, "passphrase-file");
  if (file === undefined) return env["TOUCHMARK_PASSPHRASE"];
  try {
    return readFileSync(file, "utf8").replace(/\r?\n$/, "");
  } catch (cause) {
    throw new NodeError("HOME_IO", { at: file, cause });
  }
}

/** What seals a key that is made. */
function newPassphraseOf(values: Values, env: ProgramIo["env"]): string | undefined {
  const passphrase = passphraseOf(values, env);
  const isPlain = values["insecure-plain-keys"] === true;
  if ((passphrase === undefined) === isPlain) return passphrase;
  throw new UsageError(
    "a new key is sealed by a passphrase, or kept plain by --insecure-plain-keys: say which",
  );
}

async function init(values: Values, io: ProgramIo): Promise<number> {
  const genesisFile = text(values, "genesis");
  if (genesisFile === undefined) throw new UsageError("init needs --genesis FILE");
  const validatorKeyFile = text(values, "validator-key");
  const settings = settingsOf(values);
  const isElsewhere = (settings["signer.socket"] ?? "") !== "";
  if (isElsewhere && validatorKeyFile !== undefined) {
    throw new UsageError("the key is with the signer, or in a file: say which");
  }
  const isNew = !isElsewhere && validatorKeyFile === undefined;
  const passphrase = isNew ? newPassphraseOf(values, io.env) : undefined;
  const listed = values["peer"];
  const peers = (Array.isArray(listed) ? listed : []).map((it) => peerOfText(String(it)));
  const home = homeOf(text(values, "home"), io.env);
  const made = await makeHome({
    home,
    genesisFile,
    validatorKeyFile,
    passphrase,
    settings,
    peers,
  });
  io.out(`${JSON.stringify(made)}\n`);
  return EXIT.done;
}

/** Asked for only where a key is sealed. */
function passphraseFor(values: Values, env: ProgramIo["env"]): () => Promise<string> {
  const passphrase = passphraseOf(values, env);
  return () =>
    passphrase === undefined
      ? Promise.reject(new UsageError("the key is sealed: give --passphrase-file or TOUCHMARK_PASSPHRASE"))
      : Promise.resolve(passphrase);
}

async function signer(values: Values, io: ProgramIo): Promise<number> {
  const home = text(values, "home");
  if (home === undefined) throw new UsageError("signer needs --home DIR, a folder of its own");
  const log = new Log({ level: "info", format: "json", write: io.out, now: Date.now });
  const passphrase = passphraseFor(values, io.env);
  const [isNew, socket] = [values["new"] === true, text(values, "socket")];
  await runSigner({ home, isNew, socket, log, passphrase, onSignal: io.onSignal });
  return EXIT.done;
}

/** N-66 */
async function recover(values: Values, io: ProgramIo): Promise<number> {
  const passphrase = newPassphraseOf(values, io.env);
  const made = await recoverHome(homeOf(text(values, "home"), io.env), passphrase);
  io.out(`${JSON.stringify(made)}\n`);
  return EXIT.done;
}

async function start(values: Values, io: ProgramIo): Promise<number> {
  keepHeapsSmall();
  const opened = await openHome(homeOf(text(values, "home"), io.env), {
    flags: settingsOf(values),
    env: io.env,
    passphrase: passphraseFor(values, io.env),
  });
  const { config } = opened;
  const log = new Log({
    level: config["log.level"],
    format: config["log.format"],
    write: io.out,
    now: Date.now,
  });
  let node: TouchmarkNode | undefined;
  let isToStop = false;
  io.onSignal(() => {
    isToStop = true;
    void node?.stop();
  });
  do {
    node = await TouchmarkNode.start(opened, log, node);
    // Whoever says so while it starts is heard too.
    if (isToStop) void node.stop();
    const error = await node.ended;
    if (error !== undefined) throw error;
  } while (node.isToGoOn && !isToStop);
  log.info("stopped");
  return EXIT.done;
}

function heightOf(values: Values, name: string): Height | undefined {
  const said = text(values, name);
  if (said === undefined) return undefined;
  const height = /^\d{1,15}$/.test(said) ? Number(said) : 0;
  if (height < 1 || !Height.is(height)) throw new UsageError(`--${name} is a height, from 1 on`);
  return height;
}

async function auditOrder(values: Values, io: ProgramIo): Promise<number> {
  const isJson = values["json"] === true;
  const listener: AuditListener = {
    mismatch: (height, what) =>
      io.out(isJson ? `${JSON.stringify({ height, what })}\n` : `height ${height}: ${what}\n`),
    progress: (height, to) => io.err(`audit: height ${height} of ${to}\n`),
  };
  const range = { from: heightOf(values, "from") ?? Height.of(1), to: heightOf(values, "to") };
  const summary = await auditHome(homeOf(text(values, "home"), io.env), range, listener);
  io.out(`${isJson ? JSON.stringify(summary) : summaryText(summary)}\n`);
  return summary.mismatches === 0 ? EXIT.done : EXIT.mistake;
}

/** N-110 to N-114 */
function upkeepCall({ values, rest }: Said, io: ProgramIo): UpkeepCall {
  const needed = <T>(name: string, value: T | undefined): T => {
    if (value === undefined) throw new UsageError(`--${name} is needed`);
    return value;
  };
  return {
    home: homeOf(text(values, "home"), io.env),
    isJson: values["json"] === true,
    rest,
    text: (name) => text(values, name),
    needed: (name) => needed(name, text(values, name)),
    height: (name) => needed(name, heightOf(values, name)),
    isSaid: (name) => values[name] === true,
    newPassphrase: () => newPassphraseOf(values, io.env),
    out: io.out,
    err: io.err,
  };
}

function summaryText({ from, to, computed, transactions, mismatches, unheld }: AuditSummary): string {
  const rest = [
    ...(unheld === 0 ? [] : [`${unheld} transactions of lanes are in no block`]),
    ...(computed === to ? [] : [`no order can be computed behind height ${computed}`]),
  ];
  const counts = [`heights ${from} to ${to}`, `${transactions} transactions`, `${mismatches} mismatches`];
  return `audit: ${[...counts, ...rest].join(", ")}`;
}

/** Runs the program in this process, and gives its exit code. */
export async function runNode(args: readonly string[], io: ProgramIo): Promise<number> {
  try {
    const said = parsed(args);
    const { values, verb } = said;
    if (values["help"] === true) {
      io.out(USAGE);
      return EXIT.done;
    }
    if (verb === "init") return await init(values, io);
    if (verb === "start") return await start(values, io);
    if (verb === "signer") return await signer(values, io);
    if (verb === "recover") return await recover(values, io);
    if (verb === "audit order") return await auditOrder(values, io);
    const upkeep = UPKEEP_COMMANDS.get(verb);
    if (upkeep !== undefined) return (await upkeep(upkeepCall(said, io))) ? EXIT.done : EXIT.mistake;
    throw new UsageError(verb === "" ? `say ${VERBS}` : `${verb} is none of ${VERBS}`);
  } catch (error) {
    return failed(error, io);
  }
}

function failed(error: unknown, io: ProgramIo): number {
  if (error instanceof UsageError) {
    io.err(`${error.message}\ntouchmark-node --help lists what there is.\n`);
    return EXIT.usage;
  }
  if (error instanceof KeyFileError) {
    io.err(`${error.code}: ${error.message}\n`);
    return EXIT.home;
  }
  if (error instanceof NodeError) {
    io.err(`${error.code}: ${error.message}\n`);
    return exitOf(error.code);
  }
  io.err(
    `This is a mistake of the program: please report it.\n${error instanceof Error ? error.stack : String(error)}\n`,
  );
  return EXIT.mistake;
}

function exitOf(code: string): number {
  if (code === "SIGNER_BOOK_IO") return EXIT.disk;
  if (code === "SIGNER_AWAY" || code === "SIGNER_LISTEN") return EXIT.network;
  if (
    /^(?:BACKUP|CONFIG|DUMP|HOME|GENESIS|SIGNER|CHAIN_FOREIGN|CHAIN_NOT_ARCHIVED|LOG_LOST|LOG_OTHER)/.test(
      code,
    )
  )
    return EXIT.home;
  if (/^(?:SNAPSHOT_REFUSED|STATE_NONE_TO_START|ROLLBACK_TOO_FAR|NODE_STOPPED)$/.test(code)) return EXIT.home;
  if (/^(?:STORE|LOG)/.test(code)) return EXIT.disk;
  if (/^(?:NETWORK|API_LISTEN)/.test(code)) return EXIT.network;
  return code === "CHAIN_CONTRADICTED" || code === "PROGRAM_OUTDATED" ? EXIT.halted : EXIT.mistake;
}
