import { genesisFormatMismatch } from "@touchmark/engine";
import { ClientError } from "./errors.ts";

/** L-20: throws if the JSON is a genesis in a format that this version does not read. */
export function requireGenesisFormat(json: unknown, subject = "genesis"): void {
  const mismatch = genesisFormatMismatch(json);
  if (mismatch !== undefined) throw new ClientError("FORMAT_UNSUPPORTED", subject, mismatch);
}
