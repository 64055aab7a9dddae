import type { Id } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

const POLL_MS = 250;
const POLLS_MAX = 40;

export const STILL_SPREADING =
  "The ledger is still updating the affected lots and units. It needs no further action.";

/** Waits briefly, so that the next command sees all of a small recall. Returns whether it is still spreading. */
export async function waitForSpread(client: TaskClient, recall: Id<"rcll">): Promise<boolean> {
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    if (!(await client.require(recalls, recall)).isSpreading) return false;
    client.progress({ message: "Updating the affected lots and units" });
    await client.sleep(POLL_MS);
  }
  client.warn(STILL_SPREADING);
  return true;
}
