import {
  bytesToHex,
  describeTransaction,
  hexToBytes,
  isRejection,
  type Op,
  opFromJson,
  readTransaction,
  toJson,
  toTxid,
  transactionResponse,
} from "@touchmark/client";
import type { Command } from "commander";
import { usageError } from "../common/errors.ts";
import { readFileOrInput, readText } from "../common/files.ts";
import { withExample } from "../common/flags.ts";
import type { Io } from "../common/io.ts";
import { objectOf } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import {
  parseSigningFlags,
  type SubmitFlags,
  send,
  withSigningFlags,
  withSubmitFlags,
} from "./operations.ts";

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

export function addTransactionCommands(program: Command, sessionOf: SessionOf): void {
  const tx = program.command("tx").description("Sign, send and inspect transactions");

  withExample(withSubmitFlags(tx.command("send <file>")), "tx send signed.txt")
    .description("Send a signed transaction from a file, or - for standard input")
    .action(async (file: string, options: SubmitFlags, command: Command) => {
      const session = sessionOf(command);
      const transaction = readTransaction(await readBytes(session.io, file));
      if (isRejection(transaction)) {
        throw usageError(
          `invalid transaction in ${file}: ${transaction}`,
          "Create a signed transaction with `touchmark tx sign`.",
        );
      }
      // Another node may have accepted this transaction earlier, so a rejection is inconclusive.
      await send(session, transaction, options, true);
    });

  withExample(tx.command("get <txid>"), "tx get 9f86d081…")
    .description("Show a transaction's outcome and each validator's receive timestamp")
    .action(async (text: string, _: object, command: Command) => {
      const { api, out, isJson } = sessionOf(command);
      const bytes = hexToBytes(text);
      if (bytes?.length !== TXID_BYTES)
        throw usageError(`invalid txid ${text}`, "A txid is 64 hexadecimal digits.");
      const response = await api.transaction(toTxid(bytes));
      const json = toJson(transactionResponse, response);
      if (isJson) return out.record(objectOf(json));
      const { status, height, index, time, failure } = response;
      out.record({
        txid: text,
        status,
        height,
        index,
        time: time?.toString(),
        code: failure?.code,
        reason: failure?.title,
      });
      const timestamps = response.timestamps.map(({ lane, timestamp }) => ({
        validator: bytesToHex(lane),
        timestamp: timestamp.toString(),
        ...(time === undefined ? {} : { fromTime: `${timestamp - time} ns` }),
      }));
      out.list(
        ["validator", "timestamp", "fromTime"],
        timestamps,
        "This node has no receive timestamps for the transaction.",
      );
    });

  withExample(withSigningFlags(tx.command("sign <file>")), "tx sign payment.json --as alice > signed.txt")
    .description("Sign operations given as JSON and print the transaction in hex")
    .action(async (file: string, options: SubmitFlags, command: Command) => {
      const session = sessionOf(command);
      const ops = await readOps(session.io, file);
      session.out.value(
        "transaction",
        bytesToHex((await session.sign(ops, parseSigningFlags(options))).bytes),
      );
    });

  withExample(tx.command("decode <file>"), "tx decode signed.txt")
    .description("Decode a signed transaction and check its signature")
    .action(async (file: string, _: object, command: Command) => {
      const { io, out } = sessionOf(command);
      const bytes = await readBytes(io, file);
      const described = describeTransaction(bytes);
      if (isRejection(described))
        throw usageError(
          `invalid transaction in ${file}: ${described}`,
          "Pass the complete output of `touchmark tx sign`.",
        );
      const { body, isSigned } = described;
      out.record({ ...objectOf(body), isSigned });
    });
}
