import { existsSync, readFileSync } from "node:fs";
import { bytesToHex, type Digest } from "@touchmark/core";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";

const DIGEST = /^[0-9a-f]{64}$/;

/** N-188: the digests that this node's operator has blocked. The file has one hex digest per line. */
export class BlockList {
  private readonly path: string;
  private digests: ReadonlySet<string>;

  constructor(path: string) {
    const lines = existsSync(path) ? readFileSync(path, "utf8").split(/\s+/) : [];
    const invalid = lines.find((it) => it !== "" && !DIGEST.test(it));
    if (invalid !== undefined) {
      throw new NodeError("CONFIG_INVALID", { at: path, detail: `expected 64 hex digits, got ${invalid}` });
    }
    this.path = path;
    this.digests = new Set(lines.filter((it) => it !== ""));
  }

  get all(): readonly string[] {
    return [...this.digests];
  }

  has(digest: Digest): boolean {
    return this.digests.has(bytesToHex(digest));
  }

  /** The change is on disk when this returns. */
  set(digest: Digest, isBlocked: boolean): void {
    const digests = new Set(this.digests);
    if (isBlocked) digests.add(bytesToHex(digest));
    else digests.delete(bytesToHex(digest));
    try {
      writePrivateFile(this.path, [...digests].map((it) => `${it}\n`).join(""));
    } catch (cause) {
      throw new NodeError("HOME_IO", { at: this.path, cause });
    }
    this.digests = digests;
  }
}
