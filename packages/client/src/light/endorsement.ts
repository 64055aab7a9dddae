/** N-605: staff records are private, so a company signs a statement that outsiders can verify. */
import {
  binary,
  bytesToHex,
  type Digest,
  decode,
  encode,
  hexToBytes,
  isRejection,
  Nanos,
  portableVerifier,
  SIGNATURE_BYTES,
  tuple,
} from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import { type ChainHasher, chainDigestOfParts } from "@touchmark/state";

const endorsementSchema = tuple({ until: Nanos.schema, signature: binary(SIGNATURE_BYTES) });

function digestOf(chain: ChainHasher, key: Uint8Array, until: Nanos): Digest {
  return chainDigestOfParts(chain, "issuer", [key, encode(Nanos.schema, until)]);
}

/** Lets `key` issue product credentials in the company's name. */
export async function endorse(
  chain: ChainHasher,
  company: AsyncSigner,
  key: Uint8Array,
  until: Nanos,
): Promise<string> {
  const signature = await company.sign(digestOf(chain, key, until));
  return bytesToHex(encode(endorsementSchema, { until, signature }));
}

export function isEndorsed(
  chain: ChainHasher,
  endorsement: string | undefined,
  { key, by, at }: { readonly key: Uint8Array; readonly by: Uint8Array; readonly at: Nanos },
): boolean {
  const parsed = decode(endorsementSchema, hexToBytes(endorsement ?? "") ?? new Uint8Array());
  if (isRejection(parsed) || at > parsed.until) return false;
  const message = digestOf(chain, key, parsed.until);
  return portableVerifier.verify({
    algorithm: "ed25519",
    publicKey: by,
    message,
    signature: parsed.signature,
  });
}
