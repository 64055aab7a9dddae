import {
  bytesToHex,
  hexToBytes,
  idFromText,
  isRejection,
  Nanos,
  OPERATIONS,
  type Op,
  type OperationText,
  type Outcome,
  opFromTexts,
  type SignedTransaction,
  submitOnce,
  type Wait,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { CliError, usage } from "../cli-error.ts";
import { EXIT } from "../exit-codes.ts";
import { needed, withExample } from "../help.ts";
import type { SessionOf } from "../program.ts";
import { SentDirectory } from "../sent-folder.ts";
import { type Session, wholeNumber } from "../session.ts";
import { aboutNoun } from "./nouns.ts";

/** N-92: every operation of the ledger is a command, made of its own schema. */

export interface SendingOptions {
  readonly as?: string;
  readonly for?: string;
  readonly chain?: string;
  readonly validFor?: string;
  readonly wait?: Wait;
  readonly spread?: string;
  readonly once?: string;
  /** Signed and printed, not sent. */
  readonly dryRun?: boolean;
}

const VALID_FOR_MAX = 3_600;
const NANOS_IN_A_SECOND = 1_000_000_000n;

export function withSigning(command: Command): Command {
  return command
    .option("--as <name>", "the key that signs; needed where there are several")
    .option("--for <account>", "the participant to act for (by a delegation)")
    .option("--chain <id>", "the chain's id; asked of the node where it isn't said")
    .option("--valid-for <seconds>", "how long the ledger may take it", "30");
}

export function withWaiting(command: Command): Command {
  return command
    .addOption(
      new Option("--wait <until>", "come back when a node holds it, or when it is final")
        .choices(["received", "final"])
        .default("final"),
    )
    .option("--spread <nodes>", "to how many nodes it is handed at once", "1")
    .option("--once <name>", "a name for this deed: whoever repeats the command with it never does it twice");
}

export function signingOf({ as, for: actor, chain, validFor = "30" }: SendingOptions) {
  const account = actor === undefined ? undefined : idFromText("acct", actor);
  if (isRejection(account)) throw usage(`--for ${actor} is no account`, "an account's id begins with acct1");
  const seconds = wholeNumber("--valid-for", validFor, 1, VALID_FOR_MAX);
  return { as, chain, for: account, validFor: Nanos.of(BigInt(seconds) * NANOS_IN_A_SECOND) };
}

/** The participant that will act, and the chain that it acts on. */
export async function whereOf(session: Session, options: SendingOptions) {
  const { api } = session;
  const chainId = options.chain ?? (await session.chainId());
  const actor = options.for === undefined ? undefined : idFromText("acct", options.for);
  if (isRejection(actor))
    throw usage(`--for ${options.for} is no account`, "an account's id begins with acct1");
  const key = hexToBytes(await session.publicKey(options.as)) ?? new Uint8Array();
  return { chainId, by: actor ?? (await api.participant(key)).id };
}

/** Sends it and says what became of it: what the ledger refuses is an error. */
export async function send(
  session: Session,
  transaction: SignedTransaction,
  options: SendingOptions & { readonly isAgain?: boolean },
): Promise<void> {
  const { isAgain = false } = options;
  tell(session, await session.submitter.submit(transaction, { ...submittingOf(session, options), isAgain }));
}

function submittingOf({ timeoutMs, io }: Session, { wait = "final", spread = "1" }: SendingOptions) {
  return { wait, spread: wholeNumber("--spread", spread, 1, 32), timeoutMs, signal: io.interrupted };
}

function tell({ out }: Session, outcome: Outcome): void {
  const txid = bytesToHex(outcome.txid);
  if (outcome.kind === "refused") throw outcome.problem;
  out.record({ txid, status: outcome.kind, code: outcome.code, reason: outcome.title });
  if (outcome.kind === "failed") {
    const code = outcome.code ?? "FAILED";
    throw new CliError(
      code,
      EXIT.refused,
      `the ledger refused it: ${code}`,
      `touchmark tx get ${txid} shows why`,
    );
  }
  if (outcome.kind === "expired") {
    throw new CliError(
      "EXPIRED",
      EXIT.refused,
      "it wasn't ordered while it was valid",
      "do it again: this one never happens",
    );
  }
}

/** Signs it and sends it, or prints it. What was said tells one deed from another (N-124). */
export async function perform(
  session: Session,
  op: Op,
  options: SendingOptions,
  said: string = op.kind,
): Promise<void> {
  const sign = () => session.sign([op], signingOf(options));
  const { once, dryRun } = options;
  if (dryRun === true) return session.out.value("transaction", bytesToHex((await sign()).bytes));
  if (once === undefined) return await send(session, await sign(), options);
  const parts = { outbox: new SentDirectory(session.home, said), submitter: session.submitter };
  tell(session, await submitOnce(parts, { name: once, sign }, submittingOf(session, options)));
}

function opOf(name: string, texts: Readonly<Record<string, string>>): Op {
  const op = opFromTexts(name, texts, Date.now());
  if (!isRejection(op)) return op;
  const { near, path, want, ...rest } = op.data;
  const hint = near === undefined ? "" : `; is ${near} meant?`;
  if (op.code === "FIELD_INVALID") {
    throw usage(
      `${name}: ${path ?? ""} must be ${want ?? rest["cause"]}`,
      `touchmark ${name.replace(".", " ")} --help lists its fields`,
    );
  }
  throw usage(
    `${op.code === "FIELD_UNKNOWN" ? "no such field" : "no such operation"}: ${rest["name"]}${hint}`,
    "touchmark op --list lists all operations",
  );
}

function flagOf(field: string): string {
  return `--${field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function verbsOf(noun: string): readonly OperationText[] {
  return OPERATIONS.filter((it) => it.name.startsWith(`${noun}.`));
}

function addVerb(noun: Command, { name, who, guard, fields }: OperationText, sessionOf: SessionOf): void {
  const verb = name.slice(name.indexOf(".") + 1);
  const wanted = fields.map((it) => (it.isOptional ? `[${flagOf(it.name)}]` : flagOf(it.name)));
  const command = noun
    .command(verb)
    .description(`By ${who}. ${guard}`)
    .summary([`by ${who}:`, ...wanted].join(" "));
  for (const field of fields) {
    const flags = `${flagOf(field.name)} <value>`;
    if (field.isOptional) command.option(flags, field.wants);
    else command.addOption(needed(flags, field.wants));
  }
  withWaiting(withSigning(command))
    .option("--dry-run", "sign and print it, and send nothing")
    .action(async (options: SendingOptions & Readonly<Record<string, unknown>>, self: Command) => {
      const texts = fields.flatMap(({ name: field }) => {
        const said = options[field];
        return typeof said === "string" ? [[field, said] as const] : [];
      });
      const { as, for: actor } = options;
      const said = JSON.stringify([name, texts, as, actor]);
      await perform(sessionOf(self), opOf(name, Object.fromEntries(texts)), options, said);
    });
  const samples = fields.flatMap((it) => (it.isOptional ? [] : [`${flagOf(it.name)} ${quoted(it.sample)}`]));
  withExample(command, [name.replace(".", " "), ...samples].join(" "));
}

/** As a shell takes it for one word. */
function quoted(text: string): string {
  return /[\s{}"|]/.test(text) ? `'${text}'` : text;
}

function fieldTexts(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.map((pair) => {
    const at = pair.indexOf("=");
    if (at < 1) throw usage(`${pair} is no field`, "fields are written as name=value");
    return [pair.slice(0, at), pair.slice(at + 1)] as const;
  });
  return Object.fromEntries(entries);
}

/** The commands of all nouns, by noun, so that others can put their own beside them. */
export function addOperationCommands(program: Command, sessionOf: SessionOf): ReadonlyMap<string, Command> {
  const nouns = [...new Set(OPERATIONS.map((it) => it.name.slice(0, it.name.indexOf("."))))];
  const commands = new Map<string, Command>();
  for (const noun of nouns) {
    const command = program.command(noun).description(aboutNoun(noun));
    for (const operation of verbsOf(noun)) addVerb(command, operation, sessionOf);
    commands.set(noun, command);
  }
  const op = withWaiting(withSigning(program.command("op [name] [fields...]")));
  op.description("any operation, with its fields as name=value")
    .option("--list", "list all operations")
    .option("--dry-run", "sign and print it, and send nothing")
    .action(
      async (
        name: string | undefined,
        pairs: readonly string[],
        options: SendingOptions & { list?: boolean },
        self: Command,
      ) => {
        const session = sessionOf(self);
        if (options.list === true || name === undefined) {
          const rows = OPERATIONS.map(({ name: it, who, fields }) => ({
            operation: it,
            who,
            fields: fields.map((field) => field.name).join(" "),
          }));
          session.out.list(["operation", "fields", "who"], rows, "");
          return;
        }
        const { as, for: actor } = options;
        const said = JSON.stringify([name, pairs, as, actor]);
        await perform(session, opOf(name, fieldTexts(pairs)), options, said);
      },
    );
  withExample(op, "op pay.transfer to=acct1… currency=EUR amount=500", "op --list");
  return commands;
}
