import { signedEnvelope, type TransactionResponse, transactionResponse } from "@touchmark/api";
import {
  describeTransaction,
  readTransaction,
  refusalTitle,
  type SignedTransaction,
} from "@touchmark/client";
import { proveOutcome, proveReceipt } from "@touchmark/client/light";
import { opFromJson } from "@touchmark/client/text";
import { bytesToHex, encode, hexToBytes, isRejection, toJson, toTxid } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { SIGNING_FLAGS, SUBMIT_FLAGS } from "../session/transaction-flags.ts";
import { usageError } from "../terminal/errors.ts";
import { readFileOrInput, readText } from "../terminal/files.ts";
import type { Io } from "../terminal/io.ts";
import { objectOf } from "../terminal/output.ts";
import { parseSigningFlags, type SubmitFlags, send } from "./operations.ts";
import { addPendingCommands, pendingTransactions } from "./pending.ts";
import { printContents, printTimestamps } from "./tx-report.ts";

const TXID_BYTES = 32;

/** Reads a signed transaction, as raw bytes or hex. */
async function readBytes(io: Io, file: string): Promise<Uint8Array> {
  const bytes = await readFileOrInput(io, file);
  return hexToBytes(Buffer.from(bytes).toString("latin1").trim()) ?? bytes;
}

async function readOps(io: Io, file: string): Promise<readonly Op[]> {
  const advice =
    'Expected JSON such as [{"kind":"pay.transfer","to":"acct1…","currency":"EUR","amount":500}].';
  let json: unknown;
  try {
    json = JSON.parse(await readText(io, file));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw usageError(`${file} is not valid JSON`, advice, error);
  }
  const listed: readonly unknown[] = Array.isArray(json) ? json : [json];
  return listed.map((it) => {
    const op = opFromJson(it);
    if (isRejection(op)) throw usageError(`invalid operation in ${file}: ${op}`, advice);
    return op;
  });
}

/** The signed transaction, from the pending journal or from the node. Its txid shows that it is the right one. */
function signedOf(
  session: Session,
  { txid, transaction }: TransactionResponse,
): SignedTransaction | undefined {
  const served = transaction && readTransaction(encode(signedEnvelope, transaction));
  const known = pendingTransactions(session).map((it) => it.transaction);
  if (served !== undefined && !isRejection(served)) known.push(served);
  return known.find((it) => bytesToHex(it.txid) === bytesToHex(txid));
}

/** Replaces the outcome that a node claims with the proven one. Undefined if none can be proven. */
async function provenResponse(
  session: Session,
  claim: TransactionResponse,
): Promise<TransactionResponse | undefined> {
  const light = await session.light();
  if (light === undefined) return undefined;

  const signed = signedOf(session, claim);
  const { api } = session;
  const proven = await (signed ? proveOutcome(api, light, signed) : proveReceipt(api, light, claim.txid));
  if (proven === undefined) {
    // Proving expiry takes the transaction's validity period.
    const isUnprovable = claim.status === "received" || (claim.status === "expired" && signed === undefined);
    if (isUnprovable) return undefined;
    throw light.unproven(`no proof of the outcome "${claim.status}"`);
  }

  const { kind: status, code, height, time } = proven;
  const details = claim.failure?.code === code ? claim.failure : undefined;
  const failure = code && {
    opIndex: undefined,
    details: [],
    ...details,
    code,
    title: refusalTitle(code) ?? "",
  };
  return { ...claim, status, height, time, failure };
}

const sendCommand = command("chain tx send <file>", {
  summary: "Send a signed transaction from a file, or - for standard input",
  examples: ["chain tx send signed.txt"],
  flags: SUBMIT_FLAGS,
}).onSession(async (session, file: string, options: SubmitFlags) => {
  const transaction = readTransaction(await readBytes(session.io, file));
  if (isRejection(transaction)) {
    throw usageError(
      `invalid transaction in ${file}: ${transaction}`,
      "Create a signed transaction with `touchmark chain tx sign`.",
    );
  }
  await send(session, transaction, options);
});

const getCommand = command("chain tx get <txid>", {
  summary: "Show a transaction's outcome, sender and operations, and why it was refused",
  examples: ["chain tx get 9f86d081…"],
  csv: true,
}).onSession(async (session, text: string) => {
  const { out, isJson } = session;
  const bytes = hexToBytes(text);
  if (bytes?.length !== TXID_BYTES) {
    throw usageError(`invalid txid ${text}`, "A txid is 64 hexadecimal digits.");
  }

  session.readAccess.warnIfAnonymous();
  const claim = await session.api.transaction(toTxid(bytes));
  const proven = await provenResponse(session, claim);
  const response = proven ?? claim;
  const isProven = proven !== undefined;

  const json = toJson(transactionResponse, response);
  if (isJson) return out.record({ ...objectOf(json), isProven });

  const { status, height, index, time, failure } = response;
  out.record({
    txid: text,
    status,
    height,
    time: time?.toString(),
    code: failure?.code,
    reason: failure?.title,
  });

  if (isProven) out.note("Verified. The rest is the node's own report.");
  else if ((await session.trusted()) === undefined) out.verification(false);
  else out.unproven("`touchmark chain tx send` proves the outcome of a signed transaction.");

  out.record({ index });
  out.note("");

  const { code, title } = failure ?? {};
  const outcome = { kind: status, txid: response.txid, code, title, height, isVerified: isProven };
  if (!session.isCsv) await printContents(session, response, outcome);

  out.note("");
  await printTimestamps(session, response);
});

const signCommand = command("chain tx sign <file>", {
  summary: "Sign operations given as JSON and print the transaction in hex",
  examples: ["chain tx sign payment.json --as alice > signed.txt"],
  flags: SIGNING_FLAGS,
}).onSession(async (session, file: string, options: SubmitFlags) => {
  const ops = await readOps(session.io, file);
  session.out.value("transaction", bytesToHex((await session.sign(ops, parseSigningFlags(options))).bytes));
});

const decodeCommand = command("chain tx decode <file>", {
  summary: "Decode a signed transaction and check its signature",
  examples: ["chain tx decode signed.txt"],
}).onSession(async ({ io, out }, file: string) => {
  const bytes = await readBytes(io, file);
  const described = describeTransaction(bytes);
  if (isRejection(described)) {
    throw usageError(
      `invalid transaction in ${file}: ${described}`,
      "Pass the complete output of `touchmark chain tx sign`.",
    );
  }
  const { body, isSigned } = described;
  out.record({ ...objectOf(body), isSigned });
});

export const addTransactionCommands = commands(
  sendCommand,
  getCommand,
  addPendingCommands,
  signCommand,
  decodeCommand,
);
