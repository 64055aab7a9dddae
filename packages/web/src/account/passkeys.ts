/** Wraps and unwraps the participant key with a passkey. The passkey's secret (its PRF output) stays in this file. */
import {
  type AuthenticationExtensionsClientOutputs,
  base64URLStringToBuffer,
  startAuthentication,
  startRegistration,
} from "@simplewebauthn/browser";
import { InputError } from "@touchmark/client";
import { signerOf, unwrapKey, type WrappedKey, wrapKey } from "@touchmark/client/keys";
import { concatBytes, type Id, type SecretKey, utf8ToBytes } from "@touchmark/core";
import type { NewPasskey, PasskeyAssertion } from "@touchmark/tasks/internal/identity";

/** The same for every passkey, so that a new device needs only one prompt. */
const PRF = { prf: { eval: { first: Uint8Array.from(utf8ToBytes("touchmark participant key 1")) } } };
/** Ed25519, ES256 and RS256. */
const ALGORITHMS = [-8, -7, -257];
const RANDOM_BYTES = 16;

export const NO_PRF = "PASSKEY_NO_PRF";

function base64Of(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

function randomBytes(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(RANDOM_BYTES));
}

function prfOf({ prf }: AuthenticationExtensionsClientOutputs): Uint8Array | undefined {
  const first = prf?.results?.first;
  if (first === undefined) return undefined;
  return ArrayBuffer.isView(first)
    ? new Uint8Array(first.buffer, first.byteOffset, first.byteLength)
    : new Uint8Array(first);
}

function lacksPrf(): never {
  throw new InputError(
    "this passkey cannot protect a key",
    "Use a passphrase, or another device or password manager.",
    NO_PRF,
  );
}

/** Browsers do not say whether the user cancelled or has no passkey. */
function notCompleted(cause: unknown): never {
  throw new InputError(
    "the passkey was not used",
    "Try again, and confirm on your device.",
    "PASSKEY_CANCELLED",
    { cause },
  );
}

async function askPasskey(challenge: Uint8Array, credential?: string) {
  const allowCredentials = credential === undefined ? [] : [{ id: credential, type: "public-key" } as const];
  const { id, response, clientExtensionResults } = await startAuthentication({
    optionsJSON: {
      challenge: base64Of(challenge),
      allowCredentials,
      userVerification: "required",
      extensions: PRF,
    },
  }).catch(notCompleted);
  return { id, response, prf: prfOf(clientExtensionResults) ?? lacksPrf() };
}

async function unwrap(wrapped: WrappedKey, prf: Uint8Array): Promise<SecretKey> {
  const secret = await unwrapKey(wrapped, prf);
  if (secret !== undefined) return secret;
  throw new InputError(
    "this passkey does not open the key",
    "Use the device on which you created it, or your backup file.",
  );
}

interface PasskeyOwner {
  /** The registrar whose server will store the wrapped key. */
  readonly registrar: Id<"acct">;
  /** What the device shows in its list of passkeys. */
  readonly label: string;
}

export async function createPasskey(
  secret: SecretKey,
  { registrar, label }: PasskeyOwner,
): Promise<NewPasskey> {
  // The random part keeps the device from replacing an earlier passkey.
  const user = { id: base64Of(concatBytes(registrar, randomBytes())), name: label, displayName: label };
  const { id, response, clientExtensionResults } = await startRegistration({
    optionsJSON: {
      rp: { name: "Touchmark" },
      user,
      challenge: base64Of(signerOf(secret).publicKey),
      pubKeyCredParams: ALGORITHMS.map((alg) => ({ alg, type: "public-key" })),
      authenticatorSelection: { residentKey: "required", userVerification: "required" },
      extensions: PRF,
    },
  }).catch(notCompleted);
  if (clientExtensionResults.prf?.enabled !== true) lacksPrf();
  // Some authenticators give the secret only when they sign.
  const prf = prfOf(clientExtensionResults) ?? (await askPasskey(randomBytes(), id)).prf;
  const { clientDataJSON, attestationObject } = response;
  return { wrapped: await wrapKey(secret, id, prf), clientDataJSON, attestationObject };
}

/** It needs no server. */
export async function unlockWithPasskey(wrapped: WrappedKey): Promise<SecretKey> {
  const { prf } = await askPasskey(randomBytes(), wrapped.credential);
  return await unwrap(wrapped, prf);
}

/** Lets the user choose any passkey of this site. `userId` starts with the id of its registrar. */
export async function choosePasskey(challenge: Uint8Array) {
  const { id: credential, response, prf } = await askPasskey(challenge);
  const { clientDataJSON, authenticatorData, signature, userHandle = "" } = response;
  const assertion: PasskeyAssertion = { credential, clientDataJSON, authenticatorData, signature };
  const userId = new Uint8Array(base64URLStringToBuffer(userHandle));
  return { assertion, userId, unwrap: (wrapped: WrappedKey) => unwrap(wrapped, prf) };
}
