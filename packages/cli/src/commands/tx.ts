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
  transactionAnswer,
} from "@touchmark/client";
import type { Command } from "commander";
import { usage } from "../cli-error.ts";
import { withExample } from "../help.ts";
import { readFileOrInput, readText } from "../input.ts";
import type { Io } from "../io.ts";
import { objectOf } from "../json-object.ts";
import type { SessionOf } from "../program.ts";
import { type SendingOptions, send, signingOf, withSigning, withWaiting } from "./operations.ts";

const TXID_BYTES = 32;

/** A signed transaction, raw or in hexadecimal. */
async function readBytes(io: Io, file: string): Promise<Uint8Array> {
  const bytes = await readFileOrInput(io, file);
  return hexToBytes(Buffer.from(bytes).toString("latin1").trim()) ?? bytes;
}

async function readOps(io: Io, file: string): Promise<readonly Op[]> {
  const advice = 'write [{"kind":"pay.transfer","to":"acct1…","currency":"EUR","amount":500}]';
  let json: unknown;
  try {
    json = JSON.parse(await readText(io, file));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw usage(`${file} is no JSON`, advice, error);
  }
  const listed: readonly unknown[] = Array.isArray(json) ? json : [json];
  return listed.map((it) => {
    const op = opFromJson(it);
    if (isRejection(op)) throw usage(`${file} has an operation that isn't one: ${op}`, advice);
    return op;
  });
}

export function addTransactionCommands(program: Command, sessionOf: SessionOf): void {
  const tx = program.command("tx").description("transactions: sign, send, look up, read");

  withExample(withWaiting(tx.command("send <file>")), "tx send signed.txt")
    .description("send a signed transaction, as tx sign prints it; - reads the standard input")
    .action(async (file: string, options: SendingOptions, command: Command) => {
      const session = sessionOf(command);
      const transaction = readTransaction(await readBytes(session.io, file));
      if (isRejection(transaction)) {
        throw usage(`${file} holds no transaction: ${transaction}`, "touchmark tx sign makes one");
      }
      // Whoever sends a file may have sent it before: then one node's refusal proves nothing.
      await send(session, transaction, { ...options, isAgain: true });
    });

  withExample(tx.command("get <txid>"), "tx get 9f86d081…")
    .description("what became of a transaction, and when each validator saw it")
    .action(async (text: string, _: object, command: Command) => {
      const { api, out, isJson } = sessionOf(command);
      const bytes = hexToBytes(text);
      if (bytes?.length !== TXID_BYTES) throw usage(`${text} is no txid`, "a txid is 64 hexadecimal digits");
      const answer = await api.transaction(toTxid(bytes));
      const json = toJson(transactionAnswer, answer);
      if (isJson) return out.record(objectOf(json));
      const { status, height, index, time, failure } = answer;
      out.record({
        txid: text,
        status,
        height,
        index,
        time: time?.toString(),
        code: failure?.code,
        reason: failure?.title,
      });
      const timestamps = answer.timestamps.map(({ lane, timestamp }) => ({
        validator: bytesToHex(lane),
        timestamp: timestamp.toString(),
        ...(time === undefined ? {} : { fromTime: `${timestamp - time} ns` }),
      }));
      out.list(["validator", "timestamp", "fromTime"], timestamps, "no validator's stamp is kept here");
    });

  withExample(withSigning(tx.command("sign <file>")), "tx sign payment.json --as alice > signed.txt")
    .description("sign operations in JSON, and print the transaction in hexadecimal")
    .action(async (file: string, options: SendingOptions, command: Command) => {
      const session = sessionOf(command);
      const ops = await readOps(session.io, file);
      session.out.value("transaction", bytesToHex((await session.sign(ops, signingOf(options))).bytes));
    });

  withExample(tx.command("decode <file>"), "tx decode signed.txt")
    .description("what a transaction says, and whether its signature is good; - reads the standard input")
    .action(async (file: string, _: object, command: Command) => {
      const { io, out } = sessionOf(command);
      const bytes = await readBytes(io, file);
      const described = describeTransaction(bytes);
      if (isRejection(described))
        throw usage(`${file} holds no transaction: ${described}`, "give the whole of it");
      const { content, isSigned } = described;
      out.record({ ...objectOf(content), isSigned });
    });
}
