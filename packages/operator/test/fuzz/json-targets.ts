/** Fuzz targets for JSON from clients, nodes and files. */
import {
  balancesResponse,
  batchRequest,
  batchResponse,
  blockResponse,
  blocksResponse,
  clocksResponse,
  feedEvent,
  listParticipants,
  peersResponse,
  proofResponse,
  setChangesResponse,
  statusResponse,
  submitRequest,
  submitResponse,
  threadResponse,
  transactionResponse,
  validatorsResponse,
} from "@touchmark/api";
import {
  ClientError,
  GenesisDraft,
  genesisDomains,
  parseCursor,
  SseError,
  SseParser,
} from "@touchmark/client";
import { verifyProofFile } from "@touchmark/client/light";
import { setChange } from "@touchmark/consensus";
import {
  assert,
  byteAt,
  concatBytes,
  fromJson,
  isRejection,
  must,
  Nanos,
  type Schema,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import {
  JSON_FILE_WEIGHT,
  randomJson,
  type Target,
  UNUSED_TRUST,
} from "../../../../test/support/fuzz/target.ts";
import { adminRequest } from "../../src/admin/admin-server.ts";
import { dumpedChain } from "../../src/admin/debug.ts";

function tryParseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(bytes).toString("utf8"));
  } catch {
    return undefined;
  }
}

function acceptsJson<T>(schema: Schema<T>, bytes: Uint8Array): boolean {
  const value = fromJson(schema, tryParseJson(bytes));
  if (isRejection(value)) return false;
  assert(!isRejection(fromJson(schema, toJson(schema, value))), "W-12: an accepted value must round-trip");
  return true;
}

function json<T>(name: string, schema: Schema<T>): Target {
  return {
    name: `${name}-json`,
    sample: (prng) => utf8ToBytes(JSON.stringify(randomJson(prng, schema))),
    accepts: (bytes) => acceptsJson(schema, bytes),
  };
}

const RESPONSES: readonly Schema<unknown>[] = [
  submitResponse,
  batchResponse,
  transactionResponse,
  statusResponse,
  setChangesResponse,
  blockResponse,
  blocksResponse,
  listParticipants.response.schema,
  balancesResponse,
  validatorsResponse,
  peersResponse,
  clocksResponse,
  proofResponse,
  threadResponse,
];
const responseAt = (byte: number) => must(RESPONSES[byte % RESPONSES.length], "a response schema");

/** N-80: API responses as the client parses them. The first byte selects the schema. */
const responses: Target = {
  name: "response-json",
  sample(prng) {
    const which = prng.below(RESPONSES.length);
    const text = JSON.stringify(randomJson(prng, responseAt(which)));
    return concatBytes(Uint8Array.of(which), utf8ToBytes(text));
  },
  accepts: (bytes) => bytes.length > 0 && acceptsJson(responseAt(byteAt(bytes, 0)), bytes.subarray(1)),
};

const events: Target = {
  name: "event-stream",
  sample(prng) {
    const event = JSON.stringify(randomJson(prng, feedEvent));
    return utf8ToBytes(`: here\n\nid: ${prng.below(9)}.${prng.below(9)}\ndata: ${event}\n\n`);
  },
  accepts(bytes, prng) {
    const parser = new SseParser();
    let isAccepted = false;
    try {
      for (let at = 0; at < bytes.length;) {
        const end = at + prng.between(1, 90);
        for (const { id, data } of parser.push(bytes.slice(at, end))) {
          parseCursor(id ?? "");
          isAccepted ||= data !== undefined && acceptsJson(feedEvent, utf8ToBytes(data));
        }
        at = end;
      }
    } catch (error) {
      if (!(error instanceof SseError)) throw error;
      return false;
    }
    return isAccepted;
  },
};

/** Whether the input was parsed. Verification always fails, because the input is not signed. */
function isParsed(run: () => void): boolean {
  try {
    run();
    return true;
  } catch (error) {
    if (error instanceof ClientError) return !error.message.includes("invalid format");
    throw error;
  }
}

const { chainId } = UNUSED_TRUST;

const proofs: Target = {
  name: "proof-file",
  sample(prng) {
    const changes = Array.from({ length: prng.below(3) }, () => randomJson(prng, setChange));
    const [head, entry] = [randomJson(prng, proofResponse), randomJson(prng, proofResponse)];
    return utf8ToBytes(JSON.stringify({ chainId, changes, head, entry }));
  },
  accepts: (bytes) => isParsed(() => verifyProofFile(UNUSED_TRUST, tryParseJson(bytes))),
};

const draft = GenesisDraft.create({
  name: "fuzz",
  domains: genesisDomains("all"),
  time: Nanos.of(1n),
  parameters: [],
  currencies: [{ code: "EUR", decimals: 2 }],
}).json;

/** N-82: A genesis draft received from another organisation. */
const drafts: Target = {
  name: "genesis-draft",
  sample: () => utf8ToBytes(JSON.stringify(draft)),
  accepts(bytes) {
    try {
      return GenesisDraft.parse(tryParseJson(bytes)).json !== undefined;
    } catch (error) {
      if (error instanceof ClientError) return false;
      throw error;
    }
  },
};

export const JSON_TARGETS: readonly Target[] = [
  json("submit", submitRequest),
  json("batch", batchRequest),
  json("admin", adminRequest),
  { ...json("genesis", genesisSchema), weight: JSON_FILE_WEIGHT },
  json("dump", dumpedChain),
  responses,
  events,
  proofs,
  drafts,
];
