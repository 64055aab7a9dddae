/** N-382: reads and checks one segment file. */
import { NodeError } from "../../runtime/errors.ts";
import { type Disk, SECTOR_BYTES } from "../disk.ts";
import { readWholeFile } from "./wal-files.ts";
import {
  type Commit,
  corruptionAt,
  decodeCommit,
  decodeSegmentHeader,
  readSector,
  walFilePath,
} from "./wal-format.ts";

export interface WalLocation {
  readonly disk: Disk;
  /** The WAL's directory. */
  readonly path: string;
  readonly chainId: string;
}

export interface Segment {
  readonly number: number;
  readonly file: string;
  readonly commits: readonly Commit[];
  /** The offset after the last complete commit. */
  readonly end: number;
  /** The bytes from `end` on that hold parts of an incomplete commit. Zero if there is none. */
  readonly tornBytes: number;
}

function readChecked({ disk, chainId, path }: WalLocation, number: number, file: string): Uint8Array {
  const bytes = readWholeFile(disk, file);
  const header = decodeSegmentHeader(number, bytes);
  if (header === undefined) {
    throw corruptionAt(file, 0, "the header is invalid or belongs to another segment");
  }
  // N-1045: the advice for a corrupt WAL would make the operator give up a usable key.
  if (header === "OTHER_FORMAT") throw new NodeError("STORE_FORMAT_UNKNOWN", { at: file });
  if (header.chainId !== chainId) {
    const detail = `it belongs to chain ${header.chainId}, expected ${chainId}`;
    throw new NodeError("WAL_CHAIN_MISMATCH", { at: path, detail });
  }
  if (bytes.length < header.size) {
    throw corruptionAt(file, bytes.length, `the file ends here, expected ${header.size} bytes`);
  }
  return bytes;
}

export function readSegment(location: WalLocation, number: number): Segment {
  const file = walFilePath(location.path, "segment", number);
  const bytes = readChecked(location, number, file);
  const commits: Commit[] = [];
  let parts: Uint8Array[] = [];
  let first = 1;
  let written = 1;
  for (let index = 1; index * SECTOR_BYTES < bytes.length; index++) {
    const sector = readSector(number, bytes, index);
    if (sector === "blank") continue;
    if (sector === "invalid") throw corruptionAt(file, index * SECTOR_BYTES, "checksum mismatch");
    // A commit starts only after the previous one is durable, so a crash cannot have caused this gap.
    if (sector.first !== first) {
      throw corruptionAt(file, first * SECTOR_BYTES, "a commit is incomplete, but later commits exist");
    }
    written = index + 1;
    if (parts.push(sector.data) < sector.count) continue;
    const { buffer, byteOffset, length } = Buffer.concat(parts);
    commits.push(decodeCommit(new Uint8Array(buffer, byteOffset, length)));
    [parts, first] = [[], written];
  }
  return { number, file, commits, end: first * SECTOR_BYTES, tornBytes: (written - first) * SECTOR_BYTES };
}
