/** N-157: keeps what the CLI has verified about each chain in the home directory. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { jsonTrustStore, type TrustStore } from "@touchmark/client/light";
import { writeDurably } from "@touchmark/client/native";

const READ_ONLY_CODES: readonly unknown[] = ["EACCES", "EROFS", "EPERM"];

export function homeTrustStore(home: string, chainId: string): TrustStore {
  const path = join(home, "trust", `${chainId}.json`);
  return jsonTrustStore({
    name: path,
    read: () => (existsSync(path) ? readFileSync(path, "utf8") : undefined),
    write(json) {
      try {
        writeDurably(path, `${json}\n`);
      } catch (error) {
        // A read-only home can still verify, for as long as its stored trust or its genesis is recent.
        if (!(error instanceof Error && "code" in error && READ_ONLY_CODES.includes(error.code))) throw error;
      }
    },
  });
}
