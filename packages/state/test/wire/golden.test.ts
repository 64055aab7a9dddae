import { bytesToHex, decode, encode, portableHasher, type Schema, toTxid } from "@touchmark/core";
import {
  chainIdOf,
  decodeTransaction,
  envelopeSchema,
  genesisDigest,
  type Named,
  type Receipt,
  receiptDigests,
  receiptsRoot,
  signTransaction,
  ZERO_SECRET,
} from "@touchmark/engine";
import { receiptSchema, recentList } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { expectGolden } from "../../../../test/support/golden.ts";
import { manufacturingLedger, registry } from "../../src/ledger/ledger.ts";
import { catalog } from "../../src/records/all.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { keyOf, signerOf } from "../support/parties.ts";
import { SAMPLES } from "./samples/all.ts";
import { SAMPLE_AMOUNT, SAMPLE_TIME, sampleDigest, sampleId } from "./samples/sample.ts";

const GOLDEN = new URL("golden.json", import.meta.url);

function hexOf<T>(schema: Schema<T>, value: T): string {
  return bytesToHex(encode(schema, value));
}

function expectTable(samples: readonly Named[], schema: Schema<Named>, table: string): void {
  const kinds = schema.shape.kind === "variant" ? Object.keys(schema.shape.kinds) : [];
  expect(samples.map((it) => it.kind).sort()).toEqual(kinds.sort());
  expectGolden(GOLDEN, table, Object.fromEntries(samples.map((it) => [it.kind, hexOf(schema, it)])));
  for (const sample of samples) expect(decode(schema, encode(schema, sample))).toEqual(sample);
}

describe("golden bytes", () => {
  test("L-2 every operation matches its golden encoding", () => {
    const samples = SAMPLES.flatMap((it) => it.operations);
    expectTable(samples, registry.operationSchema, "operations");
  });

  test("L-10 every timer matches its golden encoding", () => {
    const samples = SAMPLES.flatMap((it) => it.timers);
    expectTable(samples, registry.timerSchema, "timers");
  });

  test("L-15 every event matches its golden encoding", () => {
    const samples = SAMPLES.flatMap((it) => it.events);
    expectTable(samples, registry.eventSchema, "events");
  });

  const transfer = {
    kind: "pay.transfer",
    to: sampleId("acct", 2),
    currency: "EUR",
    amount: SAMPLE_AMOUNT,
  };
  const unsigned = {
    chainId: "golden-0123456789abcdef",
    for: undefined,
    at: SAMPLE_TIME,
    validUntil: SAMPLE_TIME,
    ops: [transfer],
  };
  const txid = toTxid(sampleDigest(3));
  const refusal: Receipt = {
    kind: "transaction",
    txid,
    time: SAMPLE_TIME,
    refusal: {
      code: "INSUFFICIENT_FUNDS",
      opIndex: 1,
      data: [
        { name: "free", value: { kind: "number", value: 5 } },
        { name: "what", value: { kind: "text", value: "holds" } },
      ],
    },
    events: [],
  };
  const succeeded: Receipt = {
    kind: "transaction",
    txid,
    time: SAMPLE_TIME,
    refusal: undefined,
    events: [{ ...transfer, kind: "pay.transferred", from: sampleId("acct", 1) }],
  };
  const ran: Receipt = {
    kind: "timer",
    id: sampleDigest(4),
    due: SAMPLE_TIME,
    timer: { kind: "pay.holdExpires", hold: sampleId("hold", 7) },
    refusal: undefined,
    events: [],
  };

  test("L-2, L-13, L-15, L-20 transactions, receipts, lists and genesis match their golden encodings", () => {
    const receipts = receiptSchema(manufacturingLedger);
    const chain = { chainId: "golden-0123456789abcdef", hasher: portableHasher };
    const entry = {
      txid,
      sender: keyOf("Ada"),
      at: SAMPLE_TIME,
      validUntil: SAMPLE_TIME,
      charged: { account: sampleId("acct", 1), by: "session" as const },
      cost: 1,
      time: SAMPLE_TIME,
    };
    const body = { ...genesisBodyOf(), parameters: [], domains: [], ledgerVersion: 1 };
    const digest = genesisDigest(chain, body);
    const digests = receiptDigests({ ...chain, secret: ZERO_SECRET }, manufacturingLedger, [
      succeeded,
      refusal,
      ran,
    ]);
    const sent = signTransaction(envelopeSchema(registry), portableHasher, signerOf("Ada"), unsigned);
    expectGolden(GOLDEN, "formats", {
      transaction: bytesToHex(sent),
      succeeded: hexOf(receipts, succeeded),
      refused: hexOf(receipts, refusal),
      timer: hexOf(receipts, ran),
      "root of three receipts": bytesToHex(receiptsRoot(chain, digests)),
      "root of no receipts": bytesToHex(receiptsRoot(chain, new Uint8Array())),
      recent: hexOf(recentList, [{ ...entry, group: undefined }]),
      "genesis digest": bytesToHex(digest),
      "chain id": chainIdOf(body.name, digest),
    });
    expect(decodeTransaction(envelopeSchema(registry), portableHasher, sent)).toMatchObject(unsigned);
  });

  test("L-6 refusal code numbers are unique", () => {
    const numbers = catalog.refusals.map((it) => it.number);
    expect(new Set(numbers).size).toBe(numbers.length);
  });
});
