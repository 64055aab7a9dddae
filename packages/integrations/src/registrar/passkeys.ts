/** Verifies WebAuthn registrations and assertions. The server never sees the secret that unwraps a key. */
import { randomBytes } from "node:crypto";
import { bytesToHex } from "@touchmark/core";
import { CHALLENGE_BYTES, type NewPasskey, type PasskeyAssertion } from "@touchmark/tasks/internal/identity";
import { HttpError } from "../server/http-error.ts";
import type { People, StoredPasskey } from "./people.ts";

const CHALLENGE_VALID_MS = 300_000;
const CHALLENGES_MAX = 100_000;

function credentialJson<Response>(id: string, response: Response) {
  return { id, rawId: id, type: "public-key", clientExtensionResults: {}, response } as const;
}

export class Passkeys {
  private readonly people: People;
  private readonly expected: { readonly expectedOrigin: string[]; readonly expectedRPID: string[] };
  /** The expiry of each unused challenge, oldest first. After a restart, the user only has to try again. */
  private readonly challenges = new Map<string, number>();

  constructor(people: People, origins: readonly string[]) {
    this.people = people;
    this.expected = { expectedOrigin: [...origins], expectedRPID: origins.map((it) => new URL(it).hostname) };
  }

  /** Checks a passkey that wraps the participant key `key`. It stores nothing. */
  async verifyNew(
    { wrapped, ...response }: NewPasskey,
    key: Uint8Array,
  ): Promise<Omit<StoredPasskey, "account">> {
    const [{ verifyRegistrationResponse }, { decodeAttestationObject }] = await Promise.all([
      import("@simplewebauthn/server"),
      import("@simplewebauthn/server/helpers"),
    ]);

    const verify = async () => {
      // Checking a certificate chain would make the server fetch revocation lists from addresses that the caller chose.
      const attestation = decodeAttestationObject(
        Uint8Array.from(Buffer.from(response.attestationObject, "base64url")),
      );
      const isSelfAttested =
        attestation.get("fmt") === "packed" && attestation.get("attStmt").get("x5c") === undefined;
      if (attestation.get("fmt") !== "none" && !isSelfAttested) return undefined;

      const expectedChallenge = Buffer.from(key).toString("base64url");
      const json = credentialJson(wrapped.credential, response);
      return await verifyRegistrationResponse({ ...this.expected, expectedChallenge, response: json });
    };

    const verification = await verify().catch(() => undefined);
    const credential = verification?.registrationInfo?.credential;
    if (credential?.id === wrapped.credential && wrapped.publicKey === bytesToHex(key)) {
      return { wrapped, verificationKey: credential.publicKey, counter: credential.counter };
    }

    const origins = this.expected.expectedOrigin.join(", ");
    throw new HttpError(400, "PASSKEY_INVALID", `The passkey is not valid here. Create it at ${origins}.`);
  }

  newChallenge(nowMs: number): Uint8Array {
    for (const [challenge, untilMs] of this.challenges) {
      if (untilMs >= nowMs && this.challenges.size < CHALLENGES_MAX) break;
      this.challenges.delete(challenge);
    }
    const challenge = Uint8Array.from(randomBytes(CHALLENGE_BYTES));
    this.challenges.set(bytesToHex(challenge), nowMs + CHALLENGE_VALID_MS);
    return challenge;
  }

  /** Returns the passkey that signed an unused challenge, after it verified the user. */
  async authenticate(
    { credential: id, ...response }: PasskeyAssertion,
    nowMs: number,
  ): Promise<StoredPasskey> {
    const { verifyAuthenticationResponse } = await import("@simplewebauthn/server");
    const stored = this.people.passkey(id);
    const result =
      stored &&
      (await verifyAuthenticationResponse({
        ...this.expected,
        expectedChallenge: (challenge) => this.spendChallenge(challenge, nowMs),
        response: credentialJson(id, response),
        credential: { id, publicKey: Uint8Array.from(stored.verificationKey), counter: stored.counter },
      }).catch(() => undefined));

    // An unknown passkey and a wrong signature get the same response.
    if (stored === undefined || result?.verified !== true) {
      throw new HttpError(
        403,
        "PASSKEY_UNKNOWN",
        "This passkey has no account here. If you erased your personal data, sign in with your backup file.",
      );
    }

    this.people.setCounter(id, result.authenticationInfo.newCounter);
    return stored;
  }

  /** A client does not know the passkey's registrar in advance, so it joins one challenge from each. */
  private spendChallenge(signed: string, nowMs: number): boolean {
    const parts = Buffer.from(signed, "base64url")
      .toString("hex")
      .match(new RegExp(`.{${2 * CHALLENGE_BYTES}}`, "g"));
    const own = parts?.find((it) => (this.challenges.get(it) ?? Number.NEGATIVE_INFINITY) >= nowMs);
    if (own === undefined) return false;

    return this.challenges.delete(own);
  }
}
