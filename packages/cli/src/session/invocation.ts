/** The shared behaviour of the commands that use a task client. */

import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunEntries } from "@touchmark/client";
import type { ProvenReader } from "@touchmark/client/light";
import {
  directorySpool,
  Journal,
  KeyFileError,
  NATIVE_CRYPTO,
  nativeSignerOf,
  readModelInNode,
} from "@touchmark/client/native";
import { type CurrencyFormat, formatDecimal, formatMoney, parseMoney } from "@touchmark/client/text";
import {
  type Amount,
  bytesToKey,
  DAY,
  Duration,
  hexToBytes,
  type Id,
  SECOND,
  type Signer,
} from "@touchmark/core";
import {
  requireAcceptedTerms,
  resolveParticipant,
  type Summary,
  TaskClient,
  type TaskClientOptions,
  type TaskResult,
} from "@touchmark/tasks/internal";
import { completeSummaries } from "@touchmark/tasks/internal/operations";
import { type Table, tableText } from "@touchmark/tasks/internal/reads";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { checkName, parseDuration } from "../terminal/flags.ts";
import { type Output, printable, type Row } from "../terminal/output.ts";
import { askPrompts } from "../terminal/prompts.ts";
import { ProgressLine, paint, WARNING_STYLE } from "../terminal/terminal.ts";
import { type ChipFlags, loadChips } from "./chips.ts";
import { savedChannelName } from "./saved-genesis.ts";
import type { Session } from "./session.ts";
import { commandFor, shellComment } from "./suggestions.ts";

export interface SigningFlags extends ChipFlags {
  readonly as?: string;
  readonly for?: string;
  readonly once?: string;
  readonly yes?: boolean;
  readonly acceptTerms?: string;
}

export interface CommandResult {
  /** One sentence, such as `Published "Wheel hub".` */
  readonly message: string;
  /** The new ids and other results. They are the output with --json. */
  readonly fields?: Row;
  /** Commands to run next, without "touchmark". They are shown on a terminal. */
  readonly next?: readonly string[];
}

const ONCE_KEY_MAX = 128;
const AMOUNT = /^-?[\d.]+ [A-Z]+$/;
const PERIOD_MAX = Duration.of(3_650n * DAY);

/** Parses a period or a deadline, such as `--due 14d`. */
export function parsePeriod(flag: string, text: string): Duration {
  return parseDuration(flag, text, SECOND, PERIOD_MAX);
}

/** The invocations of one command, by channel name. The main chain's key is undefined. */
type Chains = Map<string | undefined, Invocation>;

/**
 * One run of a command on one chain. It connects a task client to the user's keys, the journal and the terminal.
 * A command that acts on several chains has one invocation for each, which `on` finds or opens.
 */
export class Invocation {
  readonly session: Session;
  readonly client: TaskClient;
  /** The digest of the other party's terms in the latest summary that had any. */
  terms: string | undefined;
  private readonly flags: SigningFlags;
  private readonly progress: ProgressLine;
  private readonly spoolDirectory: string;
  private readonly finished = new Map<string, RunEntries>();
  private readonly chains: Chains;
  private keyNames: Promise<ReadonlyMap<string, string>> | undefined;

  constructor(
    session: Session,
    flags: SigningFlags,
    options: Pick<TaskClientOptions, "trusted" | "for">,
    chains: Chains = new Map(),
  ) {
    const { io, home, journalHome, keys, apis, timeoutMs } = session;
    this.session = session;
    this.flags = flags;
    this.chains = chains.set(session.channel, this);
    this.progress = new ProgressLine(io);
    this.spoolDirectory = session.isDryRun
      ? join(tmpdir(), `touchmark-${randomUUID()}`)
      : join(home, "spool");

    this.client = new TaskClient({
      ...options,
      apis,
      crypto: NATIVE_CRYPTO,
      timeoutMs,
      key: {
        publicKey: () => this.publicKey(session.keyName(flags.as)),
        signer: () => this.signer(session.keyName(flags.as)),
      },
      localKey: (publicKey) => this.signerIfUnlocked(publicKey),
      chips: () => loadChips(session, flags),
      clientOn: async (id) => {
        const name = id && savedChannelName(session, id);
        const isUnknownChannel = id !== undefined && name === undefined;
        if (isUnknownChannel) return undefined;
        const invocation = await this.on(session.on(name));
        return invocation.client;
      },
      store: {
        open: (name) => Journal.run(journalHome, name),
        remove: (name, expected) => {
          this.finished.set(name, expected);
          return Promise.resolve();
        },
      },
      spool: directorySpool(this.spoolDirectory),
      readModel: readModelInNode,
      dryRun: session.isDryRun,
      confirm: (summary) => this.confirm(summary),
      // A dry run prints all of its operations afterwards.
      completeSummaries: session.isDryRun ? undefined : completeSummaries,
      ask: (prompts, findLater) => {
        this.progress.clear();
        return askPrompts(io, prompts, findLater, !session.isJson);
      },
      onProgress: (progress) => this.progress.show(progress),
      onWarning: (message) => this.warn(message),
      alias: async (name) =>
        keys.names().includes(name) ? await this.client.holderOf(await this.publicKey(name)) : undefined,
      staffName: async (id) => {
        this.keyNames ??= this.readKeyNames();
        return (await this.keyNames).get(bytesToKey(id));
      },
      idempotencyKey: flags.once,
      signal: io.interrupted,
    });
  }

  static async open(session: Session, flags: SigningFlags, chains?: Chains): Promise<Invocation> {
    const trusted = await session.requireTrusted();

    const actor =
      flags.for === undefined
        ? undefined
        : await new Invocation(session, {}, { trusted }).participant(flags.for);
    return new Invocation(session, flags, { trusted, for: actor }, chains);
  }

  /** The same command on another chain. The first call for a chain decides its session. */
  async on(session: Session): Promise<Invocation> {
    return this.chains.get(session.channel) ?? (await Invocation.open(session, this.flags, this.chains));
  }

  get out(): Output {
    for (const it of this.chains.values()) it.progress.clear();
    return this.session.out;
  }

  /** Whether --as, the environment or the only key in the key store selects a key. */
  get hasKey(): boolean {
    const { io, keys } = this.session;
    return (this.flags.as ?? io.env["TOUCHMARK_AS"]) !== undefined || keys.names().length === 1;
  }

  /** The participant of --for or of the selected key. Undefined without a key, or if it is not registered. */
  async reader(): Promise<Id<"acct"> | undefined> {
    if (this.client.options.for !== undefined) return this.client.options.for;
    if (!this.hasKey) return undefined;

    const publicKey = await this.client.publicKey();
    return await this.client.holderOf(publicKey);
  }

  /** Finds a participant by the name of a local key, its name on the ledger, its id or an id prefix. */
  participant(text: string): Promise<Id<"acct">> {
    return resolveParticipant(this.client, text);
  }

  /** Parses "2.50", "2.50 EUR" or "2.50EUR". Without any currency, the network's only one applies. */
  async money(
    text: string,
    currency: string | undefined,
  ): Promise<{ readonly amount: Amount; readonly currency: CurrencyFormat }> {
    const [, number = text, code = currency] = /^([\d.]+) ?([A-Za-z]{3,})$/.exec(text) ?? [];
    if (currency !== undefined && code?.toUpperCase() !== currency.toUpperCase()) {
      throw usageError(`${text} is not an amount in ${currency}`, `Write the amount in ${currency}.`);
    }
    const format = await this.client.currency(code);
    return { amount: parseMoney(number, format), currency: format };
  }

  /** An amount for a table cell. JSON has minor units and CSV a decimal, so the row also needs the currency. */
  async amount(minorUnits: number, currency: string): Promise<string | number> {
    if (this.session.isJson) return minorUnits;
    const format = await this.client.currency(currency);
    return this.session.isCsv ? formatDecimal(minorUnits, format.decimals) : formatMoney(minorUnits, format);
  }

  /** Unlocks a key in the key store. */
  async signer(name: string): Promise<Signer> {
    this.progress.clear();
    return nativeSignerOf(await this.session.keys.read(name));
  }

  /** Unlocks the local key that has this public key, such as a machine's. Undefined if there is none. */
  async signerFor(publicKey: Uint8Array): Promise<Signer | undefined> {
    const name = await this.keyNameOf(publicKey);
    return name === undefined ? undefined : await this.signer(name);
  }

  /** A replaced key may have a forgotten passphrase. That must not stop a task that can do without the key. */
  private async signerIfUnlocked(publicKey: Uint8Array): Promise<Signer | undefined> {
    try {
      return await this.signerFor(publicKey);
    } catch (error) {
      const isLocked = error instanceof CliError && error.code === "PASSPHRASE_MISSING";
      if (!isLocked && !(error instanceof KeyFileError)) throw error;
      this.warn(`Continuing without another key of yours: ${error.message}`);
      return undefined;
    }
  }

  async keyNameOf(publicKey: Uint8Array): Promise<string | undefined> {
    for (const name of this.session.keys.names()) {
      if (Buffer.compare(await this.publicKey(name), publicKey) === 0) return name;
    }
    return undefined;
  }

  done({ message, fields = {}, next = [] }: CommandResult): void {
    const { io, isJson } = this.session;
    const { out } = this;
    if (!isJson) io.out(`${io.isTerminal ? `${paint(io, "green", "✓")} ` : ""}${printable(message)}\n`);
    out.record(fields);
    this.hint(...next);
  }

  /** Prints the result of a task. `added` has the results of the command's own steps. */
  async report(
    { message, fields, details, next = [] }: TaskResult,
    added: Row = {},
    tables: readonly Table[] = [],
  ): Promise<void> {
    const commands = (this.session.io.isTerminal ? next : []).map(
      async (it) =>
        `${await commandFor(it, this.flags.as)}${it.by === undefined ? "" : `  ${shellComment(`by ${it.by}`)}`}`,
    );
    const { isJson, isCsv } = this.session;
    this.done({ message, fields: { ...(isJson ? fields : details), ...added } });
    for (const table of isJson ? [] : tables) {
      if (!isCsv && table.rows.length === 0 && table.empty === undefined) continue;
      const { headers, rows } = await tableText(table, { client: this.client, isCsv });
      this.out.list(headers, rows, table.empty ?? "");
    }
    this.hint(...(await Promise.all(commands)));
  }

  /** Prints a summary as part of a command's text output. */
  print(summary: Summary): void {
    this.progress.clear();
    if (!this.session.isJson) this.session.io.out(formatSummary(this.session.io, summary));
  }

  /** On a terminal, suggests commands to run next. They are given without "touchmark". */
  hint(...commands: readonly string[]): void {
    const { io, isJson } = this.session;
    if (isJson || !io.isTerminal) return;
    for (const [at, command] of commands.entries()) {
      io.out(
        `${paint(io, "dim", at === 0 ? "\nNext:" : "     ")} ${printable(this.session.commandLine(command))}\n`,
      );
    }
  }

  warn(message: string): void {
    const { io, isJson } = this.session;
    this.progress.clear();
    const text = `${paint(io, "yellow", "Warning:")} ${printable(message)}`;
    io.err(`${isJson ? JSON.stringify({ warning: message }) : text}\n`);
  }

  /** Deletes finished runs only after the output is written. Otherwise the next run reports the result again. */
  async close(): Promise<void> {
    const all = [...this.chains.values()];
    for (const { progress, session, spoolDirectory } of all) {
      progress.clear();
      if (session.isDryRun) rmSync(spoolDirectory, { recursive: true, force: true });
    }
    if ((await this.session.io.flush()) !== undefined) return;
    for (const { session, finished } of all) {
      for (const [name, expected] of finished) await Journal.run(session.journalHome, name).remove(expected);
    }
  }

  async publicKey(name: string): Promise<Uint8Array> {
    return hexToBytes(await this.session.keys.publicKey(name)) ?? new Uint8Array();
  }

  /** The names of the local keys, by account. A managed account has no name on the ledger. */
  private async readKeyNames(): Promise<ReadonlyMap<string, string>> {
    const names = new Map<string, string>();
    for (const name of this.session.keys.names()) {
      // An unrelated key must not fail the command, even if its file is damaged or its record is private.
      const holder = await this.publicKey(name)
        .then((key) => this.client.holderOf(key))
        .catch(() => undefined);
      if (holder) names.set(bytesToKey(holder), name);
    }
    return names;
  }

  private async confirm(summary: Summary): Promise<boolean> {
    const { io, isJson, isDryRun } = this.session;
    this.progress.clear();

    const { yes, acceptTerms } = this.flags;
    if (acceptTerms !== undefined || (yes === true && !isDryRun)) {
      requireAcceptedTerms(summary, acceptTerms, "--accept-terms");
    }
    this.terms = summary.terms ?? this.terms;

    const isAsked = yes !== true && !isDryRun;
    // The question goes to standard error, so its summary must too, in case standard output is redirected.
    if (!isJson) {
      const write = isAsked ? io.err : io.out;
      write(formatSummary(io, summary));
    } else if (isAsked || isDryRun) {
      io.err(`${JSON.stringify({ summary })}\n`);
    } else {
      for (const warning of summary.warnings ?? []) this.warn(warning);
    }

    const answer = isAsked ? await io.confirm("Continue?") : true;
    if (answer !== undefined) return answer;
    throw new CliError(
      "CONFIRMATION_REQUIRED",
      EXIT.usage,
      "there is no terminal to confirm on",
      `Check the summary, then repeat the command with --yes${summary.terms ? ` --accept-terms ${summary.terms}` : ""}.`,
    );
  }
}

function formatSummary(io: Session["io"], { title, lines, notes = [], warnings = [] }: Summary): string {
  const labelWidth = Math.max(0, ...lines.map((it) => it.label.length));
  // Only amounts are aligned to the right. A long text would push them far from their labels.
  const widthOf = (value: string) => (AMOUNT.test(value) ? value.length : 0);
  const amountWidth = Math.max(0, ...lines.map((it) => widthOf(it.value)));
  const rows = lines.map(
    ({ label, value }) => `  ${label.padEnd(labelWidth)}  ${value.padStart(widthOf(value) && amountWidth)}`,
  );
  return [
    paint(io, "bold", printable(title)),
    ...[...rows, ...notes].map(printable),
    ...warnings.map((it) => paint(io, WARNING_STYLE, `Warning: ${printable(it)}`)),
    "",
    "",
  ].join("\n");
}

export async function withInvocation<T>(
  session: Session,
  flags: SigningFlags,
  use: (cli: Invocation) => Promise<T>,
): Promise<T> {
  if (flags.once !== undefined) checkName("--once key", flags.once, ONCE_KEY_MAX);
  const cli = await Invocation.open(session, flags);
  try {
    return await use(cli);
  } finally {
    await cli.close();
  }
}

/** The session's light client, reading as the participant of the selected key. Undefined without a genesis. */
export async function provenReader(session: Session): Promise<ProvenReader | undefined> {
  const light = await session.light();
  const viewer = () => withInvocation(session, session.readFlags, (cli) => cli.reader());
  return light && { read: (space, key, options) => light.read(space, key, options), viewer };
}
