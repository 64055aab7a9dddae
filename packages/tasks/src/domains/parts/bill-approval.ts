/** I-33: a bill that staff entered is approved by setting the same lines again. */
import { op } from "@touchmark/client";
import { type Id, must } from "@touchmark/core";
import { bills } from "@touchmark/state";
import { ownerOf } from "../../records/design-lookup.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { viewerOf } from "../../runtime/input.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";

/** Whether the version's bill is waiting for the caller's approval. False for another company's part. */
export async function needsBillApproval(client: TaskClient, version: Id<"vers">): Promise<boolean> {
  if (!(await getIfReadable(client, bills, version))?.isUnapproved) return false;
  return (await viewerOf(client)).isMe(await ownerOf(client, version));
}

/** For staff, this becomes a request to an approver. */
export async function approveBill(client: TaskClient, version: Id<"vers">): Promise<void> {
  const { lines } = must(await client.get(bills, version), "the bill");
  await client.run("part.bill.approve", version, (run) =>
    run.submitOnly(() => op("part.setBill", { version, lines })),
  );
}
