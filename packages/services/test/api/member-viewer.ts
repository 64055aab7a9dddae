import type { Id, Nanos } from "@touchmark/core";
import type { StateView } from "@touchmark/state";
import { ANONYMOUS } from "../../src/access/caller.ts";
import { Viewer } from "../../src/access/viewer.ts";

export { Viewer };

/** A participant that has signed in to a node in members mode, or else a visitor. */
export function memberViewer(state: StateView, participant: Id<"acct"> | undefined, now: Nanos): Viewer {
  return new Viewer("members", participant ? { kind: "member", participant } : ANONYMOUS, {
    state,
    now: () => now,
  });
}
