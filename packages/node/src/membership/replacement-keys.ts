import { bytesToKey, equalBytes } from "@touchmark/core";

/**
 * The keys that may connect as followers because each is to replace a member's key. A member that has
 * lost its node needs this to catch up and to submit its key rotation.
 */
export class ReplacementKeys {
  private readonly members: () => readonly Uint8Array[];
  private readonly byMember = new Map<string, Uint8Array>();

  constructor(members: () => readonly Uint8Array[]) {
    this.members = members;
  }

  /** Returns false if `replaces` is not a member. */
  allow(key: Uint8Array, replaces: Uint8Array): boolean {
    if (!this.members().some((it) => equalBytes(it, replaces))) return false;
    this.byMember.set(bytesToKey(replaces), key);
    return true;
  }

  /** The permission ends with the replaced key's membership, so a removed member cannot keep a follower. */
  isAllowed(key: Uint8Array): boolean {
    for (const [member, allowed] of this.byMember) {
      if (equalBytes(allowed, key) && this.members().some((it) => bytesToKey(it) === member)) return true;
    }
    return false;
  }
}
