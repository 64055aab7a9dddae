/** N-373: the release that each peer says it runs, and the newest ledger version that it supports. It is advice for operators only. */
import type { PeerKey } from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  decode,
  digestSchema,
  encode,
  equalBytes,
  integer,
  isRejection,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { LEDGER_VERSION, type Ledger, VERSION_MAX } from "@touchmark/engine";
import { RELEASE, RULES_DIGEST, supportedDigest, supportedVersion } from "../runtime/release.ts";
import { versionDigest } from "./version-digest.ts";

export const VERSION_REQUEST = "version";
const TIMEOUT_MS = 2_000;
const ledgerVersion = integer(1, VERSION_MAX);
/** Release 0.10.0 sends an empty request, and cannot decode a response with the digests of the rules. */
const WITH_DIGESTS = Uint8Array.of(1);
/** `digest` covers the declarations of the version `running` (L-1023). */
const response = tuple({
  supported: ledgerVersion,
  release: text(1, 64),
  running: ledgerVersion,
  digest: digestSchema,
  runningDigest: trailing(digestSchema),
  supportedDigest: trailing(digestSchema),
});

export interface PeerVersion {
  readonly supported: number;
  readonly release: string;
  /** L-1005: the digest of the rules that the peer runs now. */
  readonly runningDigest?: Digest | undefined;
  /** The digest of the rules of the version `supported`. */
  readonly supportedDigest?: Digest | undefined;
  /** L-1005, L-1023: the peer has this binary's ledger version, but other rules or declarations. */
  readonly hasOtherRules: boolean;
}

export const OWN_VERSION: PeerVersion = {
  supported: supportedVersion(),
  release: RELEASE,
  runningDigest: RULES_DIGEST,
  supportedDigest: supportedDigest(),
  hasOtherRules: false,
};

export function encodeVersionResponse(
  version: PeerVersion,
  digest: Digest,
  running = LEDGER_VERSION,
): Uint8Array {
  return encode(response, { ...version, running, digest });
}

type Requester = (peer: PeerKey, name: string, body: Uint8Array, timeoutMs: number) => Promise<Uint8Array>;

export class PeerVersions {
  private readonly ledger: Ledger;
  private readonly request: Requester;
  private readonly own: PeerVersion;
  private ownDigest: Digest | undefined;
  /** A peer is asked once per connection, because an upgrade restarts it. */
  private readonly answers = new Map<string, { version?: PeerVersion }>();

  constructor(ledger: Ledger, request: Requester, own = OWN_VERSION) {
    this.ledger = ledger;
    this.request = request;
    this.own = own;
  }

  serve(request: Uint8Array): Uint8Array {
    const omitted = request.length === 0 ? { runningDigest: undefined, supportedDigest: undefined } : {};
    return encodeVersionResponse({ ...this.own, ...omitted }, this.digest);
  }

  /** Asks the peer if necessary. Undefined until it has responded. */
  versionOf(peer: PeerKey): PeerVersion | undefined {
    const answer = this.answers.get(bytesToKey(peer));
    if (answer === undefined) void this.ask(peer);
    return answer?.version;
  }

  private async ask(peer: PeerKey): Promise<void> {
    const answer: { version?: PeerVersion } = {};
    this.answers.set(bytesToKey(peer), answer);
    const bytes = await this.request(peer, VERSION_REQUEST, WITH_DIGESTS, TIMEOUT_MS).catch(() => undefined);
    const version = bytes && decode(response, bytes);
    if (version !== undefined && !isRejection(version)) answer.version = this.toPeerVersion(version);
    else if (this.answers.get(bytesToKey(peer)) === answer) this.forget(peer);
  }

  private toPeerVersion({ running, digest, ...reported }: ValueOf<typeof response>): PeerVersion {
    const theirs = reported.runningDigest;
    const ours = this.own.runningDigest;
    const hasOtherCode = theirs !== undefined && ours !== undefined && !equalBytes(theirs, ours);
    const hasOtherDeclarations = !equalBytes(digest, this.digest);

    const hasOtherRules = running === LEDGER_VERSION && (hasOtherCode || hasOtherDeclarations);
    return { ...reported, hasOtherRules };
  }

  private get digest(): Digest {
    this.ownDigest ??= versionDigest(this.ledger);
    return this.ownDigest;
  }

  forget(peer: PeerKey): void {
    this.answers.delete(bytesToKey(peer));
  }
}
