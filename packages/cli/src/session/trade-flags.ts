/** The flags that orders, offers and RFQs share. */

import { type Duration, type Id, idToText } from "@touchmark/core";
import { type HashedFile, hashFile } from "@touchmark/tasks/files";
import { fileInput } from "../terminal/files.ts";
import { type Invocation, parsePeriod } from "./invocation.ts";

export async function hashedFile(path: string): Promise<HashedFile> {
  return await hashFile(await fileInput(path));
}

export async function optionalFile(path: string | undefined): Promise<HashedFile | undefined> {
  return path === undefined ? undefined : await hashedFile(path);
}

export function optionalPeriod(flag: string, text: string | undefined): Duration | undefined {
  return text === undefined ? undefined : parsePeriod(flag, text);
}

/** The ids of stored documents as an output field. JSON has a list, and text has one line. */
export function filesField({ session }: Invocation, files: readonly Id<"file">[]) {
  const ids = files.map((it) => idToText("file", it));
  if (session.isJson) return { files: ids };
  return ids.length === 0 ? {} : { files: ids.join(" ") };
}
