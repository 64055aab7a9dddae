/** D-12: a buyer's own part, which only that buyer can order. */
import { op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { bytesToHex, type Id } from "@touchmark/core";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { storeFile } from "../../shared/files/store-file.ts";

export interface PartInput {
  /** It is encrypted on this computer, and its name is not stored. */
  readonly file: FileInput;
  /** The currency of the order. The part has no price, but every version names a currency. */
  readonly currency: string;
}

export interface RegisteredPart {
  /** Pass it to `order.buy`. */
  readonly version: Id<"vers">;
  readonly file: Id<"file">;
}

/** Encrypts and uploads the file, and then registers it, as steps of `run`. */
export async function registerPart(client: TaskClient, run: Run, input: PartInput): Promise<RegisteredPart> {
  const { id: file } = await storeFile(client, { ...input.file, isPublic: false }, run);
  const receipt = await run.submit(`register part ${bytesToHex(file)}`, () =>
    op("design.registerPart", { file, currency: input.currency }),
  );
  return { version: receipt.event("design.partRegistered").version, file };
}
