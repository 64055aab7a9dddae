import { shortId } from "@touchmark/client/text";
import type { Digest, Id } from "@touchmark/core";
import { caseDocument } from "@touchmark/tasks/service";
import type { Invocation } from "../session/invocation.ts";

/** The command that fetches a party's document. */
export async function documentCommand(
  { client, session }: Invocation,
  by: Id<"acct">,
  digest: Digest,
): Promise<string | undefined> {
  const file = await caseDocument(client, by, digest);
  return file && session.commandLine(`file download ${shortId("file", file)}`);
}
