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
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { LEDGER_VERSION, type Ledger, VERSION_MAX } from "@touchmark/engine";
import { RELEASE, supportedVersion } from "../runtime/release.ts";
import { versionDigest } from "./version-digest.ts";

export const VERSION_REQUEST = "version";
const TIMEOUT_MS = 2_000;
const ledgerVersion = integer(1, VERSION_MAX);
/** `digest` is that of the version `running`. */
const response = tuple({
  supported: ledgerVersion,
  release: text(1, 64),
  running: ledgerVersion,
  digest: digestSchema,
});

export interface PeerVersion {
  readonly supported: number;
  readonly release: string;
  /** L-1023: the peer has this binary's ledger version, but declares it differently. */
  readonly hasOtherRules: boolean;
}

export const OWN_VERSION: PeerVersion = {
  supported: supportedVersion(),
  release: RELEASE,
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
  private ownDigest: Digest | undefined;
  /** A peer is asked once per connection, because an upgrade restarts it. */
  private readonly answers = new Map<string, { version?: PeerVersion }>();

  constructor(ledger: Ledger, request: Requester) {
    this.ledger = ledger;
    this.request = request;
  }

  serve(): Uint8Array {
    return encodeVersionResponse(OWN_VERSION, this.digest);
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
    const bytes = await this.request(peer, VERSION_REQUEST, new Uint8Array(0), TIMEOUT_MS).catch(
      () => undefined,
    );
    const version = bytes && decode(response, bytes);
    if (version !== undefined && !isRejection(version)) answer.version = this.toPeerVersion(version);
    else if (this.answers.get(bytesToKey(peer)) === answer) this.forget(peer);
  }

  private toPeerVersion({ supported, release, running, digest }: ValueOf<typeof response>): PeerVersion {
    const hasOtherRules = running === LEDGER_VERSION && !equalBytes(digest, this.digest);
    return { supported, release, hasOtherRules };
  }

  private get digest(): Digest {
    this.ownDigest ??= versionDigest(this.ledger);
    return this.ownDigest;
  }

  forget(peer: PeerKey): void {
    this.answers.delete(bytesToKey(peer));
  }
}
