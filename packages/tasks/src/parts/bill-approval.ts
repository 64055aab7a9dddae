/** I-33: a bill that staff entered is approved by setting the same lines again. */
import { op } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { bills, designs, designVersions } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { viewerOf } from "../runtime/input.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/** False for another company's part. */
export async function needsBillApproval(client: TaskClient, version: Id<"vers">): Promise<boolean> {
  if (!(await getIfReadable(client, bills, version))?.isUnapproved) return false;
  const { design } = await client.require(designVersions, version);
  return (await viewerOf(client)).isMe((await getIfReadable(client, designs, design))?.owner);
}

/** For staff, this becomes a request to an approver. */
export async function approveBill(client: TaskClient, version: Id<"vers">): Promise<void> {
  const { lines } = await client.require(bills, version);
  await client.run("part.bill.approve", version, (run) =>
    run.submitOnly(() => op("part.setBill", { version, lines })),
  );
}
