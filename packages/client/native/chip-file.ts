import { readFile, rename } from "node:fs/promises";
import {
  type ChipRecord,
  type ChipType,
  newChipRecord,
  parseChipRecord,
  SoftwareChip,
} from "@touchmark/client";
import { createJsonFile, errnoOf, KeyFileError, syncParentDirectory } from "@touchmark/light/native";

/** The message and the advice for each error code. */
const MESSAGES = {
  CHIP_FILE_EXISTS: ["chip file already exists", "Choose another name."],
  CHIP_FILE_BUSY: ["chip file is locked", "If the chip is not in use, delete its .next lock file."],
  CHIP_FILE_FORMAT: ["invalid or corrupt chip file", "Check the path, or create a new chip."],
  CHIP_FILE_IO: ["cannot access chip file", "Check the path and its permissions."],
} as const;

function chipFileError(code: keyof typeof MESSAGES, path: string, cause?: unknown): KeyFileError {
  return new KeyFileError([code, ...MESSAGES[code]], { path, cause });
}

async function readRecord(path: string): Promise<ChipRecord> {
  const text = await readFile(path, "utf8").catch((cause: unknown) => {
    throw chipFileError("CHIP_FILE_IO", path, cause);
  });
  const record = parseChipRecord(text);
  if (record === undefined) throw chipFileError("CHIP_FILE_FORMAT", path);
  return record;
}

/** Converts an error from creating a file. EEXIST becomes `existsCode`. */
function toChipFileError(
  cause: unknown,
  path: string,
  existsCode: "CHIP_FILE_EXISTS" | "CHIP_FILE_BUSY",
): KeyFileError {
  if (cause instanceof KeyFileError) return cause;
  return chipFileError(errnoOf(cause) === "EEXIST" ? existsCode : "CHIP_FILE_IO", path, cause);
}

/** The next version of the file is also its lock. */
async function updateRecord(path: string, change: (record: ChipRecord) => ChipRecord): Promise<ChipRecord> {
  const next = `${path}.next`;
  try {
    const record = await createJsonFile(next, async () => change(await readRecord(path)));
    await rename(next, path);
    await syncParentDirectory(path);
    return record;
  } catch (cause) {
    throw toChipFileError(cause, path, "CHIP_FILE_BUSY");
  }
}

/** N-89: a software chip that is stored in a file. */
export class ChipFile extends SoftwareChip {
  private constructor(path: string, record: ChipRecord) {
    super(record, (change) => updateRecord(path, change));
  }

  /** Creates a chip with a random key and UID. */
  static async create(path: string, type: ChipType): Promise<ChipFile> {
    const record = newChipRecord(type);
    try {
      await createJsonFile(path, () => record);
      await syncParentDirectory(path);
    } catch (cause) {
      throw toChipFileError(cause, path, "CHIP_FILE_EXISTS");
    }
    return new ChipFile(path, record);
  }

  static async open(path: string): Promise<ChipFile> {
    return new ChipFile(path, await readRecord(path));
  }
}
