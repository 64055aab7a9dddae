/** Imports the files that the bank's software puts into a directory. */
import { constants, copyFileSync, existsSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "@touchmark/client";
import { createDirectory } from "@touchmark/client/native";
import type { BankFile } from "@touchmark/standards/bank";
import { isTooComplex } from "../workers/protocol.ts";
import type { Bank } from "./bank.ts";
import { importBankFile } from "./import.ts";

const REJECTED = "rejected";
/** A malformed file that has changed this recently may still be arriving. */
const ARRIVING_MS = 10_000;

/** Banks reuse file names, so nothing is overwritten. The directory may be on another file system. */
function moveInto(directory: string, path: string, name: string): void {
  createDirectory(directory);
  const target = join(directory, existsSync(join(directory, name)) ? `${Date.now()}-${name}` : name);
  copyFileSync(path, target, constants.COPYFILE_EXCL);
  rmSync(path);
}

async function readOrReject(
  { account: { inbox }, log, readFile }: Bank,
  name: string,
): Promise<BankFile | undefined> {
  const path = join(inbox, name);
  try {
    return await readFile(path);
  } catch (error) {
    const isMalformed = error instanceof InputError && error.code === "MALFORMED_INPUT";
    if (!isMalformed && !isTooComplex(error)) throw error;
    if (Math.abs(Date.now() - statSync(path).mtimeMs) < ARRIVING_MS) return undefined;
    moveInto(join(inbox, REJECTED), path, name);
    log.warn(
      `Rejected ${isMalformed ? error.message : `${name}, which exceeds the limit on time or memory`}. The file is now in ${join(inbox, REJECTED)}.`,
    );
    return undefined;
  }
}

/** A file leaves the inbox only after its entries are durable. After a crash it is imported again, with no effect. */
export async function importInbox(bank: Bank): Promise<void> {
  const { store, account, log } = bank;
  const { inbox, archive } = account;
  const names = readdirSync(inbox, { withFileTypes: true })
    .filter((it) => it.isFile() && /^[^.].*\.xml$/i.test(it.name))
    .map((it) => it.name);
  for (const name of names.toSorted((a, b) => (a < b ? -1 : 1))) {
    const path = join(inbox, name);
    const file = await readOrReject(bank, name);
    if (file === undefined) continue;
    const { added, known, otherAccounts } = importBankFile(store, account, file);
    log.info(`Imported ${name} (${file.kind}): ${added} new entries, ${known} known.`);
    if (otherAccounts > 0) {
      // The configuration may be wrong, so the file is kept.
      moveInto(join(inbox, REJECTED), path, name);
      log.warn(
        `${name} has statements for another account or currency. It is now in ${join(inbox, REJECTED)}.`,
      );
    } else if (archive === undefined) rmSync(path);
    else moveInto(archive, path, name);
  }
}
