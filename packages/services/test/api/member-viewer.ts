import type { Id, Nanos } from "@touchmark/core";
import type { StateView } from "@touchmark/state";
import { Viewer } from "../../src/access/viewer.ts";

/** A participant that has signed in to a node in members mode. */
export function memberViewer(state: StateView, participant: Id<"acct">, now: Nanos): Viewer {
  return new Viewer("members", { kind: "member", participant }, { state, now: () => now });
}
