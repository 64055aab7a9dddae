/** The part of `chain tx get` that explains a transaction: who sent what, why it failed, and when it arrived. */
import { listValidators, type TransactionResponse, validatorName } from "@touchmark/api";
import { type Outcome, TransactionError } from "@touchmark/client";
import { opFromJson } from "@touchmark/client/text";
import { bytesToHex, equalBytes, idToText, isRejection, MILLISECOND, toJson } from "@touchmark/core";
import { keys, registry } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks/internal";
import { describeOperations } from "@touchmark/tasks/internal/operations";
import { type Invocation, withInvocation } from "../session/invocation.ts";
import { refusalError } from "../session/outcomes.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Session } from "../session/session.ts";
import { withFix } from "../session/suggestions.ts";
import { CliError, EXIT, toCliError } from "../terminal/errors.ts";

type Envelope = NonNullable<TransactionResponse["transaction"]>;

const WITHHELD =
  "The sender, the operations and a refusal's details are private. Read them as the sender with --as NAME, or as the node's operator with --api-key-file FILE.";
const MILLISECOND_DECIMALS = 3;

/** Prints the sender, the operations and the refusal, as far as the node shows them to this reader (N-175). */
export async function printContents(
  session: Session,
  response: TransactionResponse,
  outcome: Outcome,
): Promise<void> {
  const { transaction } = response;
  if (transaction === undefined) {
    await printRawRefusal(session, response, outcome);
    return session.out.note(WITHHELD);
  }

  // Names and currencies are proven reads, which need a genesis.
  if ((await session.trusted()) === undefined) {
    const actor = transaction.for && idToText("acct", transaction.for);
    session.out.record({ senderKey: bytesToHex(transaction.sender), for: actor });
    printRawOperations(session, transaction);
    return await printRawRefusal(session, response, outcome);
  }

  await withInvocation(session, session.readFlags, async (cli) => {
    await printSender(cli, transaction);
    await printOperations(cli, transaction);
    if (outcome.kind !== "failed") return;

    const error = await refusalError(session, senderClient(cli, transaction), outcome);
    const advice = await adviceLines(error);
    session.out.record({ operation: refusedPosition(response), refusal: error.message, advice });
  });
}

/** The outcome is already known, so a record that cannot be read only makes the output plainer. */
function unlessFailing<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (toCliError(error) === undefined) throw error;
    return undefined;
  });
}

async function printSender({ client, out }: Invocation, transaction: Envelope): Promise<void> {
  const formatter = new RecordFormatter(client);
  const sender = await unlessFailing(keyHolderName(client, formatter, transaction.sender));
  const actor = transaction.for && (await unlessFailing(formatter.nameOf(transaction.for)));

  out.record({
    sender,
    senderKey: bytesToHex(transaction.sender),
    for: actor ?? (transaction.for && idToText("acct", transaction.for)),
  });
}

async function keyHolderName(client: TaskClient, formatter: RecordFormatter, key: Uint8Array) {
  // A machine may have been sold since, so its owner need not be the sender.
  const holder = await client.get(keys, key);
  if (holder?.kind === "machine") return await formatter.label("mach", idToText("mach", holder.id));

  const account = await client.holderOf(key);
  return account && (await formatter.nameOf(account));
}

async function printOperations(cli: Invocation, transaction: Envelope): Promise<void> {
  const parsed = transaction.ops.map((it) => opFromJson(toJson(registry.operationSchema, it)));
  const ops = parsed.flatMap((it) => (isRejection(it) ? [] : [it]));
  const areAllKnown = ops.length === parsed.length;

  const described = areAllKnown ? await unlessFailing(describeOperations(cli.client, ops)) : undefined;
  if (described === undefined) return printRawOperations(cli.session, transaction);

  cli.out.note("");
  // The warnings are about the records' present state, which this transaction may not have met.
  for (const operation of described) cli.print({ ...operation, warnings: [] });
}

function printRawOperations({ out }: Session, { ops }: Envelope): void {
  out.note("operations");
  out.details(ops.map((it) => toJson(registry.operationSchema, it)));
}

/** An explanation addresses the sender. This client has the sender's identity, but reads with the reader's rights. */
function senderClient({ client }: Invocation, transaction: Envelope): TaskClient {
  const key = {
    publicKey: () => Promise.resolve(transaction.sender),
    signer: () => Promise.reject(new Error("explaining a refusal must not sign")),
  };
  return new TaskClient({ ...client.options, key, for: transaction.for });
}

/** With the commands that the advice names, as at submission. */
async function adviceLines(error: CliError): Promise<readonly string[]> {
  const { advice } = await withFix(error, error.cause, undefined);
  return advice.split("\n").filter((it) => it !== "");
}

/** For example "2 of 3". Undefined unless one of several operations was refused. */
function refusedPosition({ failure, transaction }: TransactionResponse): string | undefined {
  const count = transaction?.ops.length ?? 0;
  if (failure?.opIndex === undefined || count <= 1) return undefined;
  return `${failure.opIndex + 1} of ${count}`;
}

/** Prints the details as the ledger recorded them, and the general advice for the refusal's code. */
async function printRawRefusal(
  { out }: Session,
  response: TransactionResponse,
  outcome: Outcome,
): Promise<void> {
  const { failure } = response;
  if (failure === undefined) return;

  const { code, message, advice } = new TransactionError(outcome, { operation: undefined, details: {} });
  out.record({
    operation: refusedPosition(response),
    details: failure.details.map(({ name, value }) => `${name}: ${value}`),
    advice: await adviceLines(new CliError(code, EXIT.refused, message, advice)),
  });
}

/** For example "-1.250 ms". */
function offsetText(nanos: bigint): string {
  const milliseconds = Number(nanos) / Number(MILLISECOND);
  return `${nanos < 0n ? "" : "+"}${milliseconds.toFixed(MILLISECOND_DECIMALS)} ms`;
}

/** CSV keeps the keys and nanoseconds, and has the names in a further column. */
export async function printTimestamps(
  session: Session,
  { timestamps, time }: TransactionResponse,
): Promise<void> {
  const { api, out, isCsv } = session;
  const validators = await unlessFailing(api.call(listValidators));

  const rows = timestamps.map(({ lane: key, timestamp }) => {
    const name = validators?.items.find((it) => equalBytes(it.key, key))?.name;
    const offset = time === undefined ? undefined : timestamp - time;
    return {
      validator: isCsv ? bytesToHex(key) : validatorName({ key, name }),
      name,
      timestamp: timestamp.toString(),
      fromTime: isCsv || offset === undefined ? offset?.toString() : offsetText(offset),
    };
  });

  const empty = "This node has no receive timestamps for the transaction.";
  out.list(["validator", "timestamp", "fromTime"], rows, empty, {
    times: ["timestamp"],
    csvColumns: ["name"],
  });
}
