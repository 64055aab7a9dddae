import { createHash } from "node:crypto";
import { fingerprintOf, type SignedTransaction, submitOnce, type Wait } from "@touchmark/client";
import { Journal } from "@touchmark/client/native";
import { type OperationText, operationTexts, opFromTexts } from "@touchmark/client/text";
import { bytesToHex, HOUR, hexToBytes, isRejection, SECOND } from "@touchmark/core";
import { isCustomNumber, namesOnlyIn, type Op, optionalDomainOf, registry } from "@touchmark/state";
import { ALREADY_SIGNED, DryRunStop, preview } from "@touchmark/tasks/internal";
import { type Command, Option } from "commander";
import { accountOfKey } from "../session/accounts.ts";
import { type AddCommands, command as declareCommand } from "../session/command.ts";
import { reportDryRun } from "../session/dry-run.ts";
import { fullId } from "../session/ids.ts";
import { withInvocation } from "../session/invocation.ts";
import { requireActiveModules } from "../session/modules.ts";
import { printOutcome, settle } from "../session/outcomes.ts";
import type { Session, SessionOf } from "../session/session.ts";
import { DEFAULT_VALID_FOR, TRANSACTION_FLAGS } from "../session/transaction-flags.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import {
  checkName,
  parseDuration,
  parseId,
  requiredOption,
  withExample,
  withFlags,
} from "../terminal/flags.ts";
import { describeNoun, group } from "../terminal/groups.ts";
import { inDomain } from "../terminal/hidden.ts";
import { printProofOutcome } from "./proof-outcome.ts";

/** Generates one command per ledger operation from its schema. */

export interface SubmitFlags {
  readonly as?: string;
  readonly for?: string;
  readonly chain?: string;
  readonly validFor?: string;
  readonly wait?: Wait;
  readonly once?: string;
  /** Print the signed transaction instead of sending it. */
  readonly signOnly?: boolean;
}

const ONCE_KEY_MAX = 128;
const VALID_FOR_MAX = HOUR;

export function parseSigningFlags({ as, for: actor, chain, validFor = DEFAULT_VALID_FOR }: SubmitFlags) {
  const account = actor === undefined ? undefined : parseId("acct", actor);
  const duration = parseDuration("--valid-for", validFor, SECOND, VALID_FOR_MAX);
  return { as, chain, for: account, validFor: duration };
}

/** Resolves the chain id and the acting participant. */
export async function resolveActor(session: Session, options: SubmitFlags) {
  const chainId = options.chain ?? (await session.chainId());
  const actor = options.for === undefined ? undefined : parseId("acct", options.for);
  const key = hexToBytes(await session.publicKey(options.as)) ?? new Uint8Array();
  return { chainId, by: actor ?? (await accountOfKey(session, key)) };
}

/** Submits a transaction and prints its outcome. Throws unless it succeeds. */
export async function send(session: Session, signed: SignedTransaction, flags: SubmitFlags): Promise<void> {
  const submitter = await session.submitter();
  await printOutcome(session, await submitter.submit(signed, parseSubmitFlags(session, flags)));
}

function parseSubmitFlags({ timeoutMs, io }: Session, { wait = "final" }: SubmitFlags) {
  return { wait, timeoutMs, signal: io.interrupted };
}

/**
 * Signs and submits an operation, or prints it. `request` is the same whenever the same command is
 * repeated. It is needed if the operation is not, for example because it contains a relative time.
 *
 * Without --once, the request itself is the idempotency key, and only until its outcome is known.
 */
export async function signAndSubmit(
  session: Session,
  op: Op,
  options: SubmitFlags,
  request: string = fingerprintOf([op]),
): Promise<void> {
  const { once, signOnly } = options;
  const signing = parseSigningFlags(options);
  const submitOptions = parseSubmitFlags(session, options);
  if (once !== undefined) checkName("--once key", once, ONCE_KEY_MAX);
  const sender = await session.publicKey(options.as);
  const chain = options.chain ?? (await session.chainId());
  const sign = (ops: readonly Op[]) => session.sign(ops, { ...signing, chain });
  if (signOnly === true) {
    session.out.value("transaction", bytesToHex((await sign([op])).bytes));
    return;
  }
  if (registry.operations.some((it) => it.name === op.kind && isCustomNumber(it.number))) {
    const { modules } = await withInvocation(session, {}, ({ client }) => client.ledgerVersions());
    requireActiveModules(modules);
  }
  const actor = signing.for && bytesToHex(signing.for);
  const fingerprint = createHash("sha256")
    .update(JSON.stringify([chain, sender, actor, request]))
    .digest("hex");
  const outbox =
    once === undefined ? Journal.pending(session.journalHome) : Journal.once(session.journalHome);
  // The pending transaction is not adopted, because the key may stand for a second, identical payment.
  if (
    once !== undefined &&
    !(await outbox.get(once)) &&
    (await Journal.pending(session.journalHome).get(fingerprint))
  ) {
    throw new CliError(
      "OUTCOME_PENDING",
      EXIT.pending,
      "the same request was sent without --once, and its outcome is not known yet",
      "Run the command without --once to learn that outcome. Nothing new was signed.",
    );
  }
  if (session.isDryRun) {
    const isResent = (await outbox.get(once ?? fingerprint)) !== undefined;
    return await withInvocation(session, {}, async (cli) => {
      const { client } = cli;
      const from = { sender: hexToBytes(sender) ?? new Uint8Array(), for: signing.for };
      const result = isResent ? ALREADY_SIGNED : await preview(client, [op], from);
      await reportDryRun(cli, await DryRunStop.after(client, [op], result));
    });
  }
  const services = { outbox, submitter: await session.submitter() };
  const outcome = await submitOnce(
    services,
    { key: once ?? fingerprint, ops: [op], sign, fingerprint },
    submitOptions,
  );
  try {
    if (op.kind === "seal.prove") await printProofOutcome(session, op.seal, outcome);
    else await printOutcome(session, outcome);
  } finally {
    if (once === undefined) await settle(session, fingerprint, outcome);
  }
}

/** Relative times such as +30d resolve differently on each run, so the request counts them from 1970. */
async function submitTexts(
  session: Session,
  name: string,
  texts: Readonly<Record<string, string>>,
  options: SubmitFlags,
) {
  const op = parseOperation(name, texts, Date.now());
  await signAndSubmit(session, op, options, fingerprintOf([parseOperation(name, texts, 0)]));
}

function parseOperation(name: string, texts: Readonly<Record<string, string>>, nowMs: number): Op {
  const op = opFromTexts(name, texts, nowMs);
  if (!isRejection(op)) return op;
  const { path, want, cause } = op.data;
  const field = String(path ?? "").replace(/^\./, "");
  const declared = operationTexts()
    .find((it) => it.name === name)
    ?.fields.find((it) => it.name === field);
  const expected = want ?? (declared && `${declared.format}, such as ${declared.sample}`);
  throw usageError(
    `invalid field "${field}" in ${name}: ${expected === undefined ? cause : `expected ${expected}`}`,
    `Run \`touchmark chain op ${name.replace(".", " ")} --help\` to see its fields.`,
  );
}

/** A field that is named like a flag of every command gets a suffix, as in `--channel-id`. */
function flagOf(command: Command, { name, idKind }: OperationText["fields"][number]): string {
  const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  const isGlobal = (it: Command | null): boolean =>
    it !== null && (it.options.some(({ long }) => long === flag) || isGlobal(it.parent));
  return isGlobal(command.parent) ? `${flag}-${idKind === undefined ? "value" : "id"}` : flag;
}

function verbsOf(noun: string): readonly OperationText[] {
  return operationTexts().filter((it) => it.name.startsWith(`${noun}.`));
}

function addVerb(
  noun: Command,
  { name, who, description, fields }: OperationText,
  sessionOf: SessionOf,
): void {
  const verb = name.slice(name.indexOf(".") + 1);
  const command = inDomain(optionalDomainOf("operation", name), noun.command(verb))
    .description(`${description}\n\nSubmitted by: ${who}`)
    .summary(description.replace(/\.(?:\s.*)?$/s, ""));
  for (const field of fields) {
    const flags = `${flagOf(command, field)} <value>`;
    if (field.isOptional) command.option(flags, field.format);
    else command.addOption(requiredOption(flags, field.format));
  }
  withFlags(command, TRANSACTION_FLAGS).action(
    async (options: SubmitFlags & Readonly<Record<string, unknown>>, self: Command) => {
      const session = sessionOf(self);
      const texts: Record<string, string> = {};
      for (const field of fields) {
        const value = options[new Option(flagOf(command, field)).attributeName()];
        if (typeof value === "string") texts[field.name] = await fullId(session, field.idKind ?? "", value);
      }
      const actor = options.for === undefined ? {} : { for: await fullId(session, "acct", options.for) };
      await submitTexts(session, name, texts, { ...options, ...actor });
    },
  );
  const samples = fields.flatMap((it) =>
    it.isOptional ? [] : [`${flagOf(command, it)} ${quoted(it.sample)}`],
  );
  withExample(command, ["chain op", name.replace(".", " "), ...samples].join(" "));
}

/** Quotes a value for the shell if necessary. */
function quoted(text: string): string {
  return /[\s{}"|]/.test(text) ? `'${text}'` : text;
}

export function addOperationCommands(
  program: Command,
  sessionOf: SessionOf,
  needsVerbs: (noun: string) => boolean,
  disabled: readonly string[],
): void {
  const omitted = namesOnlyIn(disabled, "operation");
  const op = group(program, "chain")
    .command("op")
    .summary("Submit a single ledger operation with raw fields")
    .description(
      "Submit a single ledger operation with raw fields. Amounts are in minor units, such as cents. For most work, use the task commands, such as `touchmark order create`.",
    );
  const nouns = [...new Set(operationTexts().map((it) => it.name.slice(0, it.name.indexOf("."))))];
  for (const noun of nouns) {
    const command = op.command(noun).description(describeNoun(noun));
    const names = verbsOf(noun).map((it) => it.name);
    if (names.every((it) => omitted.includes(it))) {
      inDomain(optionalDomainOf("operation", names[0] ?? ""), command);
    }
    if (needsVerbs(noun)) for (const operation of verbsOf(noun)) addVerb(command, operation, sessionOf);
  }
  listCommand(omitted)(program, sessionOf);
}

function listCommand(omitted: readonly string[]): AddCommands {
  return declareCommand("chain op list", {
    summary: "List all operations and their fields",
    examples: ["chain op list"],
    csv: true,
  }).onSession(({ out }) => {
    const rows = operationTexts()
      .filter((it) => !omitted.includes(it.name))
      .map(({ name, who, fields }) => ({
        operation: name,
        who,
        fields: fields.map((field) => field.name).join(" "),
      }));
    out.list(["operation", "fields", "who"], rows, "");
  });
}
