/**
 * Staff and machines can store files for the organisation too, so the server signs the digest of each capture's file.
 * The signature is in the file's media type. The server can thus check it without fetching the file, and the digest
 * does not depend on the server's key.
 */
import { type Digest, portableVerifier } from "@touchmark/core";
import { chainDigest, contentDigestOf, type FileRecord } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";

/** With its signature, a media type has 127 of the 128 bytes that the ledger allows. */
const PREFIX = "application/vnd.touchmark.epcis+json;sig=";

function messageOf(client: TaskClient, digest: Uint8Array): Digest {
  return chainDigest(client.light.chain, "epcis-capture", digest);
}

export function isCaptureType(mediaType: string): boolean {
  return mediaType.startsWith(PREFIX);
}

export async function signedCaptureType(client: TaskClient, digest: Uint8Array): Promise<string> {
  const signer = await client.signer();
  const signature = await signer.sign(messageOf(client, digest));
  return PREFIX + Buffer.from(signature).toString("base64url");
}

export function isSignedBy(client: TaskClient, record: FileRecord, publicKey: Uint8Array): boolean {
  const signature = Buffer.from(record.mediaType.slice(PREFIX.length), "base64url");
  const message = messageOf(client, contentDigestOf(record));
  return portableVerifier.verify({ algorithm: "ed25519", publicKey, message, signature });
}
