/**
 * N-1041: the node encodes and decodes only the newest wire version, so a broadcast is encoded once. The transport
 * converts the frames of a peer that has negotiated an earlier one. See docs/guide/changing-formats.md.
 */
import type { VersionRange } from "../runtime/version-range.ts";
import type { StreamName } from "./transport.ts";

type FrameKind = StreamName | `${"request" | "response"}:${string}`;

/** Converts between one version and the version before it. Neither function may throw, or modify its input. */
export interface WireChange {
  /** Returns undefined for a frame that the earlier version lacks. That frame is not sent. */
  downgrade(kind: FrameKind, bytes: Uint8Array): Uint8Array | undefined;
  /** The bytes are untrusted. Returns malformed ones unchanged, so that their decoder penalises the peer. */
  upgrade(kind: FrameKind, bytes: Uint8Array): Uint8Array;
}

export interface WireProtocol {
  readonly oldest: number;
  /** One for each version after the oldest, in ascending order. */
  readonly changes: readonly WireChange[];
}

export const WIRE_PROTOCOL: WireProtocol = { oldest: 1, changes: [] };

export function wireVersionsOf({ oldest, changes }: WireProtocol): VersionRange {
  return { min: oldest, max: oldest + changes.length };
}

const NO_CHANGE: WireChange = { downgrade: (_, bytes) => bytes, upgrade: (_, bytes) => bytes };

/** Combines the changes between a negotiated version and the newest one. */
export function changesSince({ oldest, changes }: WireProtocol, version: number): WireChange {
  return changes.slice(version - oldest).reduce(
    (earlier, later) => ({
      downgrade(kind, bytes) {
        const converted = later.downgrade(kind, bytes);
        return converted && earlier.downgrade(kind, converted);
      },
      upgrade: (kind, bytes) => later.upgrade(kind, earlier.upgrade(kind, bytes)),
    }),
    NO_CHANGE,
  );
}
