/** The transfer formats of the two applications in `bench/cometbft`. */
import { randomBytes } from "node:crypto";
import type { Signer } from "@touchmark/core";

interface Transfer {
  readonly signer: Signer;
  /** The payer's position in the genesis. */
  readonly account: number;
  /** Differs for each transfer. */
  readonly nonce: number;
  readonly from: string;
  readonly to: string;
  /** The validators count committed transfers by this number. */
  readonly batch: number;
}

export interface Application {
  readonly name: string;
  /** In `bench/cometbft`. */
  readonly directory: string;
  sign(transfer: Transfer): Buffer;
}

const KEY_BYTES = 32;
const SIGNED_BYTES = 136;

export const BARE_COMETBFT: Application = {
  name: "Bare CometBFT",
  directory: "bare",
  sign({ signer, from, to, batch }) {
    const message = randomBytes(SIGNED_BYTES);
    message.write(from + to, "hex");
    message.writeUInt32BE(batch, 2 * KEY_BYTES);
    return Buffer.concat([message, signer.sign(message)]);
  },
};

const VARINT_BASE = 128;
const [WIRE_TYPE_BITS, LENGTH_DELIMITED] = [3, 2];

function varint(value: number): readonly number[] {
  if (value < VARINT_BASE) return [value];
  return [VARINT_BASE + (value % VARINT_BASE), ...varint(Math.floor(value / VARINT_BASE))];
}

/** A Protobuf integer field. The encoding omits zero. */
function integer(tag: number, value: number): Buffer {
  return Buffer.from(value === 0 ? [] : [tag << WIRE_TYPE_BITS, ...varint(value)]);
}

/** A Protobuf field with a string, bytes or a message. */
function field(tag: number, ...parts: readonly (Uint8Array | string)[]): Buffer {
  const bytes = Buffer.concat(parts.map((it) => (typeof it === "string" ? Buffer.from(it) : it)));
  const head = [(tag << WIRE_TYPE_BITS) | LENGTH_DELIMITED, ...varint(bytes.length)];
  return Buffer.concat([Buffer.from(head), bytes]);
}

const CHAIN_ID = "peer";
const SIGN_MODE_DIRECT = 1;
const GAS_LIMIT = 200_000;
/** The SDK allows 600 s from the time of the latest block, which can be old. */
const VALID_SECONDS = 480;
const MS_PER_SECOND = 1_000;

/**
 * The messages are those of `cosmos/tx/v1beta1/tx.proto`. Transactions are unordered, because sequence numbers
 * would make each payer wait for its previous transfer. The timeout of an unordered transaction is also its nonce.
 */
export const COSMOS_SDK: Application = {
  name: "Cosmos SDK",
  directory: "cosmos",
  sign({ signer, account, nonce, from, to, batch }) {
    const coin = field(3, field(1, "eur"), field(2, "1"));
    const send = field(2, field(1, from), field(2, to), coin);
    const [memo, unordered] = [field(2, `${batch}`), integer(4, 1)];
    const seconds = Math.floor(Date.now() / MS_PER_SECOND) + VALID_SECONDS;
    const timeout = field(5, integer(1, seconds), integer(2, nonce));
    const body = field(1, field(1, field(1, "/cosmos.bank.v1beta1.MsgSend"), send), memo, unordered, timeout);
    // The public key is omitted, because the account has it.
    const signerInfo = field(1, field(2, field(1, integer(1, SIGN_MODE_DIRECT))));
    const authInfo = field(2, signerInfo, field(2, integer(2, GAS_LIMIT)));
    const signDoc = Buffer.concat([body, authInfo, field(3, CHAIN_ID), integer(4, account + 1)]);
    return Buffer.concat([body, authInfo, field(3, signer.sign(signDoc))]);
  },
};
