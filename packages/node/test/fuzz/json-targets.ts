/** What others have written as JSON: clients, nodes, and whoever hands a file on. */
import * as client from "@touchmark/client";
import { isValidatorKey, setChange } from "@touchmark/consensus";
import {
  assert,
  byteAt,
  concatBytes,
  decode,
  Epoch,
  fromJson,
  isRejection,
  type Json,
  must,
  Nanos,
  type Prng,
  type Schema,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { adminAction } from "../../src/admin/actions.ts";
import { dumpedChain } from "../../src/admin/dump.ts";
import { batchBody, submitBody } from "../../src/api/schemas.ts";
import { drawEncoded } from "./draw.ts";
import type { Target } from "./target.ts";

function drawJson<T>(prng: Prng, schema: Schema<T>): Json {
  const value = decode(schema, drawEncoded(prng, schema));
  return isRejection(value) ? {} : toJson(schema, value);
}

function parsed(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(bytes).toString("utf8"));
  } catch {
    return undefined;
  }
}

function takesJson<T>(schema: Schema<T>, bytes: Uint8Array): boolean {
  const value = fromJson(schema, parsed(bytes));
  if (isRejection(value)) return false;
  assert(!isRejection(fromJson(schema, toJson(schema, value))), "W-12: what is taken can be said again");
  return true;
}

function json<T>(name: string, schema: Schema<T>): Target {
  return {
    name: `${name}-json`,
    sample: (prng) => utf8ToBytes(JSON.stringify(drawJson(prng, schema))),
    take: (bytes) => takesJson(schema, bytes),
  };
}

const ANSWERS: readonly Schema<unknown>[] = [
  client.submitAnswer,
  client.batchAnswer,
  client.transactionAnswer,
  client.statusAnswer,
  client.setChangesAnswer,
  client.blockAnswer,
  client.blocksAnswer,
  client.participantsAnswer,
  client.balancesAnswer,
  client.validatorsAnswer,
  client.peersAnswer,
  client.clocksAnswer,
  client.proofAnswer,
  client.threadAnswer,
];
const answerAt = (byte: number) => must(ANSWERS[byte % ANSWERS.length], "an answer");

/** N-80: what a node answers a client; the first byte says to which question. */
const answers: Target = {
  name: "answer-json",
  sample(prng) {
    const which = prng.below(ANSWERS.length);
    const text = JSON.stringify(drawJson(prng, answerAt(which)));
    return concatBytes(Uint8Array.of(which), utf8ToBytes(text));
  },
  take: (bytes) => bytes.length > 0 && takesJson(answerAt(byteAt(bytes, 0)), bytes.subarray(1)),
};

/** N-84 */
const events: Target = {
  name: "event-stream",
  sample(prng) {
    const event = JSON.stringify(drawJson(prng, client.eventAnswer));
    return utf8ToBytes(`: here\n\nid: ${prng.below(9)}.${prng.below(9)}\ndata: ${event}\n\n`);
  },
  take(bytes, prng) {
    const parser = new client.SseParser();
    let isTaken = false;
    try {
      for (let at = 0; at < bytes.length; ) {
        const end = at + prng.between(1, 90);
        for (const { id, data } of parser.push(bytes.slice(at, end))) {
          client.placeOf(id ?? "");
          isTaken ||= data !== undefined && takesJson(client.eventAnswer, utf8ToBytes(data));
        }
        at = end;
      }
    } catch (error) {
      if (!(error instanceof client.SseFault)) throw error;
      return false;
    }
    return isTaken;
  },
};

/** Whether it got further than to be read; nobody has signed any of it. */
function isRead(run: () => void): boolean {
  try {
    run();
    return true;
  } catch (error) {
    if (error instanceof client.ClientError) return !error.message.includes("it is none");
    throw error;
  }
}

const chainId = "fuzz-0011223344556677";
const keys: readonly Uint8Array[] = [new Uint8Array(32).fill(1)];
const trusted = { chainId, epoch: Epoch.of(0), validators: keys.filter(isValidatorKey) };

/** N-122 */
const proofs: Target = {
  name: "proof-file",
  sample(prng) {
    const changes = Array.from({ length: prng.below(3) }, () => drawJson(prng, setChange));
    return utf8ToBytes(JSON.stringify({ chainId, changes, leaf: drawJson(prng, client.proofAnswer) }));
  },
  take: (bytes) => isRead(() => client.verifyProofFile(trusted, parsed(bytes))),
};

const draft = client.GenesisDraft.begin({
  name: "fuzz",
  time: Nanos.of(1n),
  parameters: [],
  currencies: [{ code: "EUR", decimals: 2 }],
}).json;

/** N-82: handed on from one organisation to the next. */
const drafts: Target = {
  name: "genesis-draft",
  sample: () => utf8ToBytes(JSON.stringify(draft)),
  take(bytes) {
    try {
      return client.GenesisDraft.read(parsed(bytes)).json !== undefined;
    } catch (error) {
      if (error instanceof client.ClientError) return false;
      throw error;
    }
  },
};

export const JSON_TARGETS: readonly Target[] = [
  json("submit", submitBody),
  json("batch", batchBody),
  json("admin", adminAction),
  json("genesis", genesisSchema),
  json("dump", dumpedChain),
  answers,
  events,
  proofs,
  drafts,
];
