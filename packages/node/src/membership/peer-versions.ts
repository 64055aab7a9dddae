/** N-373: the release that each peer says it runs, and the newest ledger version that it supports. It is advice for operators only. */
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, integer, isRejection, text, tuple, type ValueOf } from "@touchmark/core";
import { SUPPORTED_VERSION, VERSION_MAX } from "@touchmark/state";
import { RELEASE } from "../runtime/release.ts";

export const VERSION_REQUEST = "version";
const TIMEOUT_MS = 2_000;
const response = tuple({ supported: integer(1, VERSION_MAX), release: text(1, 64) });
export type PeerVersion = ValueOf<typeof response>;

export const OWN_VERSION: PeerVersion = { supported: SUPPORTED_VERSION, release: RELEASE };

export function encodeVersionResponse(version = OWN_VERSION): Uint8Array {
  return encode(response, version);
}

type Requester = (peer: PeerKey, name: string, body: Uint8Array, timeoutMs: number) => Promise<Uint8Array>;

export class PeerVersions {
  private readonly request: Requester;
  /** A peer is asked once per connection, because an upgrade restarts it. */
  private readonly answers = new Map<string, Promise<PeerVersion | undefined>>();

  constructor(request: Requester) {
    this.request = request;
  }

  /** Undefined if the peer is not connected or does not respond. */
  versionOf(peer: PeerKey): Promise<PeerVersion | undefined> {
    const name = bytesToKey(peer);
    const known = this.answers.get(name);
    if (known !== undefined) return known;
    const answer = this.request(peer, VERSION_REQUEST, new Uint8Array(0), TIMEOUT_MS)
      .then((bytes) => decode(response, bytes))
      .then((version) => (isRejection(version) ? undefined : version))
      .catch(() => undefined)
      .then((version) => {
        if (version === undefined && this.answers.get(name) === answer) this.answers.delete(name);
        return version;
      });
    this.answers.set(name, answer);
    return answer;
  }

  forget(peer: PeerKey): void {
    this.answers.delete(bytesToKey(peer));
  }
}
