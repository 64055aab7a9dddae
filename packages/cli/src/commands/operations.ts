import {
  bytesToHex,
  HOUR,
  hexToBytes,
  isRejection,
  OPERATIONS,
  type Op,
  type OperationText,
  type Outcome,
  opFromTexts,
  SECOND,
  type SignedTransaction,
  submitOnce,
  type Wait,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { CliError, EXIT, usageError } from "../common/errors.ts";
import { FileOutbox } from "../common/files.ts";
import { parseDuration, parseId, parseInteger, requiredOption, withExample } from "../common/flags.ts";
import type { Session, SessionOf } from "../common/session.ts";
import { describeNoun } from "./nouns.ts";

/** N-92: generates one command per ledger operation from its schema. */

export interface SubmitFlags {
  readonly as?: string;
  readonly for?: string;
  readonly chain?: string;
  readonly validFor?: string;
  readonly wait?: Wait;
  readonly spread?: string;
  readonly once?: string;
  /** Print the signed transaction instead of sending it. */
  readonly dryRun?: boolean;
}

type OpFlags = SubmitFlags & { readonly list?: boolean };

const DEFAULT_VALID_FOR = "30s";
const VALID_FOR_MAX = HOUR;

export function withSigningFlags(command: Command): Command {
  return command
    .option("--as <name>", "Signing key (required if you have several)")
    .option("--for <account>", "Act for this participant under a delegation")
    .option("--chain <id>", "Chain id (default: from the saved network or the node)")
    .option("--valid-for <duration>", "How long until the transaction expires", DEFAULT_VALID_FOR);
}

export function withSubmitFlags(command: Command): Command {
  return command
    .addOption(
      new Option("--wait <until>", "Return when a node has received the transaction, or when it is final")
        .choices(["received", "final"])
        .default("final"),
    )
    .option("--spread <nodes>", "Number of nodes to send to at once", "1")
    .option("--once <key>", "Idempotency key: a rerun with the same key does not execute twice");
}

/** The flags of a command that signs and submits an operation. */
export function withTransactionFlags(command: Command): Command {
  const description = "Print the signed transaction instead of sending it";
  return withSubmitFlags(withSigningFlags(command)).option("--dry-run", description);
}

export function parseSigningFlags({ as, for: actor, chain, validFor = DEFAULT_VALID_FOR }: SubmitFlags) {
  const account = actor === undefined ? undefined : parseId("acct", actor);
  const duration = parseDuration("--valid-for", validFor, SECOND, VALID_FOR_MAX);
  return { as, chain, for: account, validFor: duration };
}

/** Resolves the chain id and the acting participant. */
export async function resolveActor(session: Session, options: SubmitFlags) {
  const { api } = session;
  const chainId = options.chain ?? (await session.chainId());
  const actor = options.for === undefined ? undefined : parseId("acct", options.for);
  const key = hexToBytes(await session.publicKey(options.as)) ?? new Uint8Array();
  return { chainId, by: actor ?? (await api.participant(key)).id };
}

/** Submits a transaction and prints its outcome. Throws unless it succeeds. */
export async function send(
  session: Session,
  signed: SignedTransaction,
  flags: SubmitFlags,
  isResend = false,
) {
  const options = { ...parseSubmitFlags(session, flags), isResend };
  printOutcome(session, await session.submitter.submit(signed, options));
}

function parseSubmitFlags({ timeoutMs, io }: Session, { wait = "final", spread = "1" }: SubmitFlags) {
  return { wait, spread: parseInteger("--spread", spread, 1, 32), timeoutMs, signal: io.interrupted };
}

function printOutcome({ out }: Session, outcome: Outcome): void {
  const txid = bytesToHex(outcome.txid);
  if (outcome.kind === "rejected") throw outcome.error;
  out.record({ txid, status: outcome.kind, code: outcome.code, reason: outcome.title });
  if (outcome.kind === "failed") {
    const code = outcome.code ?? "FAILED";
    const advice = `Run \`touchmark tx get ${txid} --json\` for details.`;
    throw new CliError(code, EXIT.refused, "the ledger refused the transaction", advice);
  }
  if (outcome.kind === "expired") {
    const advice = "The transaction will never execute, so it is safe to run the command again.";
    throw new CliError("EXPIRED", EXIT.refused, "the transaction expired before it was ordered", advice);
  }
}

/** Signs and submits an operation, or prints it. `fingerprint` detects a reused --once key (N-124). */
export async function signAndSubmit(
  session: Session,
  op: Op,
  options: SubmitFlags,
  fingerprint: string = op.kind,
): Promise<void> {
  const sign = () => session.sign([op], parseSigningFlags(options));
  const { once, dryRun } = options;
  if (dryRun === true) return session.out.value("transaction", bytesToHex((await sign()).bytes));
  if (once === undefined) return await send(session, await sign(), options);
  const services = { outbox: new FileOutbox(session.home, fingerprint), submitter: session.submitter };
  printOutcome(session, await submitOnce(services, { key: once, sign }, parseSubmitFlags(session, options)));
}

function parseOperation(name: string, texts: Readonly<Record<string, string>>): Op {
  const op = opFromTexts(name, texts, Date.now());
  if (!isRejection(op)) return op;
  const { suggestion, path, want, ...rest } = op.data;
  const hint = suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`;
  if (op.code === "FIELD_INVALID") {
    throw usageError(
      `invalid field "${String(path ?? "").replace(/^\./, "")}" in ${name}: ${want === undefined ? rest["cause"] : `expected ${want}`}`,
      `Run \`touchmark ${name.replace(".", " ")} --help\` to see its fields.`,
    );
  }
  throw usageError(
    `${op.code === "FIELD_UNKNOWN" ? "unknown field" : "unknown operation"}: ${rest["name"]}${hint}`,
    "Run `touchmark op --list` to see all operations and their fields.",
  );
}

function flagOf(field: string): string {
  return `--${field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function verbsOf(noun: string): readonly OperationText[] {
  return OPERATIONS.filter((it) => it.name.startsWith(`${noun}.`));
}

function addVerb(
  noun: Command,
  { name, who, description, fields }: OperationText,
  sessionOf: SessionOf,
): void {
  const verb = name.slice(name.indexOf(".") + 1);
  const command = noun
    .command(verb)
    .description(`${description}\n\nSubmitted by: ${who}`)
    .summary(description.replace(/\.(?:\s.*)?$/s, ""));
  for (const field of fields) {
    const flags = `${flagOf(field.name)} <value>`;
    if (field.isOptional) command.option(flags, field.format);
    else command.addOption(requiredOption(flags, field.format));
  }
  withTransactionFlags(command).action(
    async (options: SubmitFlags & Readonly<Record<string, unknown>>, self: Command) => {
      const texts = fields.flatMap(({ name: field }) => {
        const value = options[field];
        return typeof value === "string" ? [[field, value] as const] : [];
      });
      const { as, for: actor } = options;
      const fingerprint = JSON.stringify([name, texts, as, actor]);
      const op = parseOperation(name, Object.fromEntries(texts));
      await signAndSubmit(sessionOf(self), op, options, fingerprint);
    },
  );
  const samples = fields.flatMap((it) => (it.isOptional ? [] : [`${flagOf(it.name)} ${quoted(it.sample)}`]));
  withExample(command, [name.replace(".", " "), ...samples].join(" "));
}

/** Quotes a value for the shell if necessary. */
function quoted(text: string): string {
  return /[\s{}"|]/.test(text) ? `'${text}'` : text;
}

function parseFieldPairs(pairs: readonly string[]): Readonly<Record<string, string>> {
  const entries = pairs.map((pair) => {
    const at = pair.indexOf("=");
    if (at < 1) throw usageError(`invalid argument ${pair}`, "Write each field as name=value.");
    return [pair.slice(0, at), pair.slice(at + 1)] as const;
  });
  return Object.fromEntries(entries);
}

export function addOperationCommands(program: Command, sessionOf: SessionOf): void {
  const nouns = [...new Set(OPERATIONS.map((it) => it.name.slice(0, it.name.indexOf("."))))];
  for (const noun of nouns) {
    const command = program.command(noun).description(describeNoun(noun));
    for (const operation of verbsOf(noun)) addVerb(command, operation, sessionOf);
  }
  const op = withTransactionFlags(program.command("op [name] [fields...]"));
  op.description("Submit any operation, with its fields as name=value")
    .option("--list", "List all operations")
    .action(async (name: string | undefined, pairs: readonly string[], options: OpFlags, self: Command) => {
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
      const fingerprint = JSON.stringify([name, pairs, as, actor]);
      await signAndSubmit(session, parseOperation(name, parseFieldPairs(pairs)), options, fingerprint);
    });
  withExample(op, "op pay.transfer to=acct1… currency=EUR amount=500", "op --list");
}
