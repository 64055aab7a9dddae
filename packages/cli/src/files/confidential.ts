import { InputError, ignoreDenial } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { type ConfidentialValues, readConfidential } from "@touchmark/tasks/files";
import type { Invocation } from "../session/invocation.ts";

/** F-15: a command that only reads requests no key, and shows the rest of its record without one. */
export async function confidentialValues(
  cli: Invocation,
  file: Id<"file"> | undefined,
): Promise<ConfidentialValues | undefined> {
  if (file === undefined || !cli.hasKey) return undefined;
  return await readConfidential(cli.client, file).catch((error: unknown) => {
    if (!(error instanceof InputError)) return ignoreDenial(error);
    cli.warn(
      `Confidential content is not shown: ${error.message}. To request its key, run \`touchmark file download ${shortId("file", file)}\`.`,
    );
    return undefined;
  });
}
