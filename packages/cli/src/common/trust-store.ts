/** N-157: keeps what the CLI has verified about each chain in the home directory. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fromJson, isRejection, type TrustStore, toJson, trustState } from "@touchmark/client";
import { usageError } from "./errors.ts";
import { writeDurably } from "./files.ts";

const READ_ONLY_CODES: readonly unknown[] = ["EACCES", "EROFS", "EPERM"];

export function trustFileOf(home: string, chainId: string): string {
  return join(home, "trust", `${chainId}.json`);
}

export function fileTrustStore(path: string): TrustStore {
  const damaged = (cause?: unknown) =>
    usageError(
      `cannot read ${path}`,
      "Delete the file, and run `touchmark network trust FINGERPRINT`.",
      cause,
    );
  return {
    load() {
      if (!existsSync(path)) return undefined;
      try {
        const state = fromJson(trustState, JSON.parse(readFileSync(path, "utf8")));
        if (!isRejection(state)) return state;
      } catch (cause) {
        throw damaged(cause);
      }
      throw damaged();
    },
    save(state) {
      try {
        writeDurably(path, `${JSON.stringify(toJson(trustState, state))}\n`);
      } catch (error) {
        // A read-only home can still verify, for as long as its stored trust or its genesis is recent.
        if (!(error instanceof Error && "code" in error && READ_ONLY_CODES.includes(error.code))) throw error;
      }
    },
  };
}
