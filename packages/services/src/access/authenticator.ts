/**
 * Sign-in, and the check of the credentials on each request. This file finds out who the caller is and whose budget
 * pays for the request. `Viewer` then decides what that caller may read. Credentials give no right to change the
 * ledger, because each transaction has its own signature.
 *
 * A participant or a machine signs in with a key that the ledger knows:
 * 1. The client fetches a challenge, which is valid for a minute.
 * 2. It signs the challenge together with the chain id, the node's key and the host name that it connected to. A node
 *    that passes on another node's challenge therefore gets a signature that the other node rejects.
 * 3. It exchanges the signature for a bearer token, which is valid for 15 minutes, and only on this node.
 *
 * The operator sends an API key instead, of which the node keeps only a digest. In public mode the Authorization header
 * is ignored.
 *
 * What must stay true:
 * - N-166: issuing a challenge stores nothing, so anonymous callers cannot fill the memory. A challenge or token is a
 *   "sealed claim": its contents with a MAC. Only a successful sign-in is remembered, so that its challenge works once.
 * - The MAC key exists only in this thread's memory, like the list of used challenges. If it survived a restart, a used
 *   challenge would work again.
 * - A token names a key, and holds no rights. The key is resolved against the latest state on each use, so revoking it
 *   takes effect without a list of revoked tokens.
 */

import { createHash, createHmac, createSecretKey, randomBytes, timingSafeEqual } from "node:crypto";
import {
  type ChallengeResponse,
  Problem,
  RETRY_AFTER,
  signInDigest,
  type TokenRequest,
  type TokenResponse,
} from "@touchmark/api";
import type { Payer } from "@touchmark/client/native/scheduler";
import {
  binary,
  boolean,
  bytesToKey,
  concatBytes,
  Duration,
  decode,
  encode,
  hexToBytes,
  type Id,
  integer,
  isRejection,
  MILLISECOND,
  Nanos,
  type Result,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import {
  delegations,
  managedAccounts,
  participants,
  resolveActor,
  resolveReader,
  type StateView,
} from "@touchmark/state";
import { type AccessMode, ANONYMOUS, type Caller } from "./caller.ts";
import { isChannel, isOpenOnChannel, resolveChannelKey } from "./channel-access.ts";

export const CHALLENGE_LIFETIME_MS = 60_000;
export const TOKEN_LIFETIME_MS = 15 * 60_000;
/** Sign-ins by one key within a challenge's lifetime. This bounds the memory for used challenges. */
export const SIGN_INS_PER_KEY_MAX = 256;
export const API_KEY_PREFIX = "tmk_";

const ED25519_KEY_BYTES = 32;
const SECRET_BYTES = 32;
const MAC_BYTES = 32;
const NONCE_BYTES = 16;
const BEARER = /^bearer +(\S+)$/i;

/** RFC 9110: required on a 401, and allowed on any response that credentials might change. */
export const ASK_FOR_TOKEN: Readonly<Record<string, string>> = { "www-authenticate": "Bearer" };

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** The contents of challenges and tokens. `expiresAt` is in milliseconds on this thread's monotonic clock. */
const claimSchema = variant({
  challenge: [1, { expiresAt: count, nonce: binary(NONCE_BYTES) }],
  token: [
    2,
    { expiresAt: count, key: binary(ED25519_KEY_BYTES), sessionGeneration: count, isLimited: boolean },
  ],
});
type Claim = ValueOf<typeof claimSchema>;

const DENIALS = {
  UNKNOWN_SENDER: "The key is not registered on this chain, or has been replaced.",
  NOT_DELEGATED: "The key's account no longer works for its company.",
  NOT_PERMITTED: "It is a validator, recovery, previous or community fund key.",
  SUSPENDED: "The participant is suspended. Use its current key.",
  CLOSED: "The participant's account is closed.",
  SESSION_OVER: "The session or device key has expired or was revoked.",
  OUT_OF_SCOPE: "The session was granted without the read scope.",
  UNVERIFIED: "No registrar of the channel has verified the participant.",
  REMOVED: "The participant, or the member that registered it, was removed from the channel.",
} as const;

type SignedInCaller = Extract<Caller, { kind: "member" | "limited" | "machine" }>;

const OPERATOR: Caller = { kind: "operator" };

/** An API key has 256 random bits, so a fast hash without a salt is enough to store it. */
export function apiKeyDigest(apiKey: string): string {
  return createHash("sha256").update(apiKey).digest("hex");
}

export type NodeIdentity = Omit<ChallengeResponse, "challenge">;

export class Authenticator {
  readonly isChannel: boolean;
  /** `createHmac` is several times faster with a key object than with bytes. */
  private readonly secret = createSecretKey(randomBytes(SECRET_BYTES));
  private readonly access: AccessMode;
  private readonly state: StateView;
  private apiKeys: ReadonlySet<string> = new Set();
  /** Challenges that were used for a successful sign-in, oldest first. */
  private readonly used = new Map<string, { readonly key: string; readonly forgetAt: number }>();
  private readonly usedByKey = new Map<string, number>();

  constructor(access: AccessMode, state: StateView) {
    this.access = access;
    this.state = state;
    this.isChannel = isChannel(state);
  }

  /** N-169: Replaces the accepted API keys, given as `apiKeyDigest` values. */
  setApiKeys(digests: readonly string[]): void {
    this.apiKeys = new Set(digests);
  }

  challenge(): Uint8Array {
    const nonce = new Uint8Array(randomBytes(NONCE_BYTES));
    return this.seal({ kind: "challenge", expiresAt: after(CHALLENGE_LIFETIME_MS), nonce });
  }

  /** N-165: Exchanges a signed challenge for a token. `host` must be one of this node's names (N-140). */
  signIn({ challenge, key, signature }: TokenRequest, node: NodeIdentity, host: string): TokenResponse {
    if (this.open(challenge)?.kind !== "challenge" || this.used.has(bytesToKey(challenge))) {
      throw new Problem("CHALLENGE_INVALID");
    }

    const message = signInDigest(nativeHasher, { ...node, challenge }, host);
    // The signature is checked first, so that only the key's holder learns why the key is denied.
    if (!nativeVerifier.verify({ algorithm: "ed25519", publicKey: key, message, signature })) {
      throw new Problem("SIGN_IN_SIGNATURE", `This node expects a signature for the host name ${host}.`);
    }

    const caller = this.resolveKey(key);
    if (isRejection(caller)) throw new Problem("SIGN_IN_DENIED", DENIALS[caller.code]);
    const { participant } = caller;

    this.markUsed(bytesToKey(challenge), bytesToKey(key));
    const sessionGeneration = this.generationOf(participant);
    const claim = { key, sessionGeneration, isLimited: caller.kind === "limited" };
    const token = this.seal({ kind: "token", expiresAt: after(TOKEN_LIFETIME_MS), ...claim });
    return { token, participant, expiresIn: Duration.of(BigInt(TOKEN_LIFETIME_MS) * MILLISECOND) };
  }

  /**
   * N-168: Identifies the caller from an Authorization header and the current state. Invalid credentials are
   * an error, because an anonymous response could pass for a complete one.
   */
  authenticate(authorization: string | undefined): Caller {
    const caller = this.callerOf(authorization);
    if (caller instanceof Problem) throw caller;
    return caller;
  }

  /** N-168: Whether the credentials of an open stream are still valid. */
  accepts(authorization: string | undefined): boolean {
    return !(this.callerOf(authorization) instanceof Problem);
  }

  /** N-100: all keys of a participant share one budget. Accounts that anyone can open have their own group. */
  payerOf(authorization: string | undefined, address: string): Payer {
    const caller = this.callerOf(authorization);
    if (!("participant" in caller)) {
      return { group: caller === OPERATOR ? "member" : "anonymous", id: address };
    }
    const { state } = this;
    const company = state.get(managedAccounts, caller.participant)?.company;
    const staff = company && state.get(delegations, { from: company, to: caller.participant })?.staff;
    // A company's server reads on its budget. An administrator can open many accounts, which count as customers.
    const id = company !== undefined && staff?.appointedBy === undefined ? company : caller.participant;
    const isVerified = state.get(participants, id)?.status === "VERIFIED";
    return { group: isVerified ? "member" : "customer", id: bytesToKey(id) };
  }

  /** N-490: the error for a request that a channel's node must not serve. It never depends on the path. */
  channelDenial(path: string | undefined, authorization: string | undefined): Problem | undefined {
    if (!this.isChannel || isOpenOnChannel(path)) return undefined;
    const caller = this.callerOf(authorization);
    if (caller instanceof Problem) return caller;
    if (caller.kind !== "anonymous") return undefined;
    return new Problem("SIGN_IN_REQUIRED", "This node belongs to a private channel.", ASK_FOR_TOKEN);
  }

  private callerOf(authorization: string | undefined): Caller | Problem {
    if (authorization === undefined || this.access === "public") return ANONYMOUS;
    const text = BEARER.exec(authorization)?.[1] ?? "";

    if (text.startsWith(API_KEY_PREFIX)) {
      return this.apiKeys.has(apiKeyDigest(text))
        ? OPERATOR
        : new Problem("API_KEY_INVALID", "", ASK_FOR_TOKEN);
    }

    const bytes = hexToBytes(text);
    const claim = bytes && this.open(bytes);
    if (claim?.kind !== "token") return new Problem("TOKEN_INVALID", "", ASK_FOR_TOKEN);
    const caller = this.resolveKey(claim.key);
    if (isRejection(caller)) return new Problem("TOKEN_INVALID", DENIALS[caller.code], ASK_FOR_TOKEN);

    // A suspension increments the generation, so reinstating the participant does not revive its tokens.
    const isCurrent = this.generationOf(caller.participant) === claim.sessionGeneration;
    // A rotated key becomes limited, and its open event streams must end.
    const hasSameAccess = claim.isLimited === (caller.kind === "limited");
    return isCurrent && hasSameAccess ? caller : new Problem("TOKEN_INVALID", "", ASK_FOR_TOKEN);
  }

  private resolveKey(key: Uint8Array): Result<SignedInCaller, keyof typeof DENIALS> {
    const now = wallClock();
    const caller = readerOf(this.state, now, key);
    if (!this.isChannel) return caller;
    const participant = resolveChannelKey(this.state, now, key);
    if (isRejection(participant)) return participant;
    return isRejection(caller) ? { kind: "limited", participant } : caller;
  }

  private generationOf(participant: Id<"acct">): number {
    return this.state.get(participants, participant)?.sessionGeneration ?? 0;
  }

  private markUsed(challenge: string, key: string): void {
    for (const [oldest, entry] of this.used) {
      if (entry.forgetAt > performance.now()) break;
      this.used.delete(oldest);
      const remaining = (this.usedByKey.get(entry.key) ?? 1) - 1;
      if (remaining === 0) this.usedByKey.delete(entry.key);
      else this.usedByKey.set(entry.key, remaining);
    }
    const signIns = this.usedByKey.get(key) ?? 0;
    if (signIns >= SIGN_INS_PER_KEY_MAX) {
      throw new Problem("RATE_LIMITED", "This key signs in too often. Reuse its token.", RETRY_AFTER);
    }
    this.usedByKey.set(key, signIns + 1);
    this.used.set(challenge, { key, forgetAt: after(CHALLENGE_LIFETIME_MS) });
  }

  private seal(claim: Claim): Uint8Array {
    const bytes = encode(claimSchema, claim);
    return concatBytes(bytes, this.mac(bytes));
  }

  /** Returns the claim in a challenge or token, provided that this process sealed it and it has not expired. */
  private open(sealed: Uint8Array): Claim | undefined {
    if (sealed.length <= MAC_BYTES) return undefined;
    const bytes = sealed.subarray(0, -MAC_BYTES);
    if (!timingSafeEqual(this.mac(bytes), sealed.subarray(-MAC_BYTES))) return undefined;
    const claim = decode(claimSchema, bytes);
    return isRejection(claim) || claim.expiresAt <= performance.now() ? undefined : claim;
  }

  private mac(bytes: Uint8Array): Uint8Array {
    return createHmac("sha256", this.secret).update(bytes).digest();
  }
}

/** N-167, N-557: a machine's key signs in as the machine, and never reads as its owner. */
function readerOf(
  state: StateView,
  now: Nanos,
  key: Uint8Array,
): Result<SignedInCaller, keyof typeof DENIALS> {
  const reader = resolveReader(state, now, key);
  if (!isRejection(reader)) return { kind: "member", participant: reader };
  const actor = resolveActor(state, now, key, undefined);
  if (isRejection(actor) || actor.isSuspended) return reader;
  const { participant, machine } = actor;
  return participant === undefined || machine === undefined
    ? reader
    : { kind: "machine", participant, machine };
}

function after(ms: number): number {
  return Math.floor(performance.now()) + ms;
}

/** Consensus time can lag by a minute on an idle chain, so sessions expire by the host's clock. */
export function wallClock(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}
