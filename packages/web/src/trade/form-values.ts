/** Parses the values that the forms for orders and RFQs share. */
import { blobSource } from "@touchmark/client/files";
import { ORDER_UNITS_MAX } from "@touchmark/state";
import { type HashedFile, hashFile } from "@touchmark/tasks/files";
import { parseCount } from "../ui/forms/form-input.ts";

export function parseQuantity(text: string, max = ORDER_UNITS_MAX): number {
  return parseCount("Quantity", text, 1, max);
}

export function hashFiles(files: readonly File[]): Promise<readonly HashedFile[]> {
  return Promise.all(files.map((it) => hashFile({ name: it.name, source: blobSource(it) })));
}
