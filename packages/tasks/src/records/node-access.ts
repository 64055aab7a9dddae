/** What a new node of a network or of a channel needs: its peers, and the ledger secret encrypted to it. */

import { InputError } from "@touchmark/client";
import { decryptBytes, type EncryptionKeyPair, encryptBytes } from "@touchmark/client/files";
import {
  binary,
  decode,
  encode,
  equalBytes,
  isRejection,
  list,
  portableHasher,
  type Schema,
  text,
  tuple,
  type ValueOf,
  where,
} from "@touchmark/core";
import {
  encryptionKeySchema,
  type GenesisBody,
  isSecretOf,
  type LedgerSecret,
  toLedgerSecret,
} from "@touchmark/state";

const KEY_BYTES = 32;
/** L-19: validators and joiners. */
const NODES_MAX = 64;
const ADDRESSES_MAX = 8;
const ADDRESS_CHARS_MAX = 256;
const ADDRESS = /^\/(?:ip4|ip6|dns|dns4|dns6)\/[0-9A-Za-z.:-]+\/tcp\/\d{1,5}$/;
const ENVELOPE_BYTES_MAX = 256 * 1024;

/** The TCP multiaddress at which a node accepts peers. */
export const peerAddress = where(text(1, ADDRESS_CHARS_MAX), (it) => ADDRESS.test(it));

export const peerList = list(
  tuple({ key: binary(KEY_BYTES), addresses: list(peerAddress, 1, ADDRESSES_MAX) }),
  0,
  NODES_MAX,
);
export type PeerList = ValueOf<typeof peerList>;

export const envelopeList = list(
  tuple({ recipient: encryptionKeySchema, ciphertext: binary(1, ENVELOPE_BYTES_MAX) }),
  0,
  NODES_MAX,
);
export type Envelopes = ValueOf<typeof envelopeList>;

export function sealEnvelopes<T>(
  schema: Schema<T>,
  content: T,
  recipients: readonly Uint8Array[],
): Promise<Envelopes> {
  const plaintext = encode(schema, content);
  return Promise.all(
    recipients.map(async (recipient) => ({
      recipient,
      ciphertext: await encryptBytes(plaintext, recipient),
    })),
  );
}

interface SealedSecret {
  readonly genesis: GenesisBody;
  readonly envelopes: Envelopes;
  /** What to do if the envelope is invalid. */
  readonly advice: string;
}

/** Decrypts an envelope, and checks its secret against the genesis. Undefined if none is for these keys. */
export async function openEnvelope<T extends { readonly secret: Uint8Array }>(
  schema: Schema<T>,
  { genesis, envelopes, advice }: SealedSecret,
  keys: readonly EncryptionKeyPair[],
): Promise<(T & { readonly secret: LedgerSecret }) | undefined> {
  const invalid = (message: string) => new InputError(message, advice, "INVITATION_INVALID");
  for (const key of keys) {
    const envelope = envelopes.find((it) => equalBytes(it.recipient, key.publicKey));
    if (envelope === undefined) continue;
    const plaintext = await decryptBytes(envelope.ciphertext, key);
    const content = plaintext && decode(schema, plaintext);
    if (content === undefined || isRejection(content)) {
      throw invalid("the encrypted part of the invitation is damaged");
    }
    const secret = toLedgerSecret(content.secret);
    if (isSecretOf(portableHasher, genesis, secret)) return { ...content, secret };
    throw invalid("the invitation's ledger secret does not match its genesis");
  }
  return undefined;
}
