/** N-606: verifies a passport credential's signature, its ledger proof, and that its claims follow from the proof. */

import { ClientError, InputError, isTrustError } from "@touchmark/client";
import { parseJson } from "@touchmark/core";
import { compactVerify, decodeProtectedHeader, errors } from "jose";
import { baseUrlOf } from "../digital-link/uri.ts";
import { type CredentialContents, type CredentialInput, deriveCredential, JWS_HEADER } from "./credential.ts";
import { assertionKey, didDocumentUrl } from "./did-web.ts";
import { field, firstDifference } from "./json.ts";
import { CLAIMS_VERSION } from "./untp.ts";

export const CREDENTIAL_BYTES_MAX = 64 * 2 ** 20;
const PATH_CHARACTERS_MAX = 200;

export interface VerifyOptions extends Pick<CredentialInput, "trusted" | "crypto"> {
  /** Returns the DID's document, for example with `resolveDid`. */
  readonly resolve: (did: string) => Promise<unknown>;
}

function invalid(message: string, advice = "Do not rely on this credential. Ask its issuer for a new one.") {
  return new InputError(message, advice, "CREDENTIAL_INVALID");
}

/** Reads the key id from a credential's JWS header, without verifying it. Any other text gives undefined. */
function keyIdIn(jwt: string): string | undefined {
  if (jwt.length > CREDENTIAL_BYTES_MAX) return undefined;
  try {
    const { typ, kid } = decodeProtectedHeader(jwt);
    return typ === JWS_HEADER.typ && typeof kid === "string" ? kid : undefined;
  } catch {
    return undefined;
  }
}

async function verifySignature(jwt: string, resolve: VerifyOptions["resolve"]) {
  const keyId = keyIdIn(jwt);
  if (keyId === undefined) {
    throw invalid(
      "the file is not a vc+jwt credential",
      "Use the credential that the unit's issuer exported.",
    );
  }
  const [did = ""] = keyId.split("#");
  if (didDocumentUrl(did) === undefined) throw invalid("the credential's key does not belong to a did:web");
  const key = assertionKey(await resolve(did), did, keyId);
  if (key === undefined) throw invalid(`the DID document of ${did} does not list the credential's key`);
  const { payload } = await compactVerify(jwt, key.jwk, { algorithms: [JWS_HEADER.alg] }).catch(
    (error: unknown) => {
      throw error instanceof errors.JOSEError ? invalid("the credential's signature is invalid") : error;
    },
  );
  return { did, publicKey: key.publicKey, credential: parseJson(new TextDecoder().decode(payload)) };
}

/**
 * Throws an `InputError` with the code CREDENTIAL_INVALID if a check fails. It contacts no node, except the
 * witnesses if the proof's signers have retired (N-163).
 */
export async function verifyCredential(jwt: string, options: VerifyOptions): Promise<CredentialContents> {
  const { trusted, crypto, resolve } = options;
  const { did, publicKey, credential } = await verifySignature(jwt, resolve);

  const evidence = field(credential, "evidence", "0");
  const proof = field(evidence, "ledgerProof");
  if (proof === undefined) throw invalid("the credential carries no ledger proof");
  if (field(evidence, "claimsVersion") !== CLAIMS_VERSION) {
    throw invalid(
      `the credential's claims are not of version ${CLAIMS_VERSION}`,
      "Verify it with the release of Touchmark that issued it.",
    );
  }

  const productUrl = field(credential, "credentialSubject", "product", "id");
  const baseUrl = typeof productUrl === "string" ? baseUrlOf(productUrl) : undefined;
  if (baseUrl === undefined) throw invalid("the credential's product id is not the address of a passport");
  const stated = field(evidence, "endorsement");
  const endorsement = typeof stated === "string" ? stated : undefined;

  const input = { proof, trusted, crypto, did, baseUrl, endorsement };
  const derived = await deriveCredential(input, publicKey).catch(rethrowProofError);
  const difference = firstDifference(derived.credential, credential)?.slice(0, PATH_CHARACTERS_MAX);
  if (difference !== undefined) throw invalid(`the ledger proof does not support the claim at ${difference}`);
  return derived.contents;
}

/** Reports a fault in the ledger proof as an invalid credential. Other errors pass unchanged. */
function rethrowProofError(error: unknown): never {
  if (isTrustError(error) || !(error instanceof ClientError || error instanceof InputError)) throw error;
  if (error.code === "CLIENT_OUTDATED") throw error;
  throw invalid(
    `the credential's ledger proof is invalid: ${error.message}`,
    "Check that you use the genesis of the unit's network. If you do, do not rely on this credential.",
  );
}
