/** The command that saves a stored file on this computer. */

import { accessSync, constants, statSync } from "node:fs";
import { dirname } from "node:path";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { addEncryptionKey, saveStream } from "@touchmark/client/native";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import { contentDigestOf } from "@touchmark/state";
import { performTask } from "@touchmark/tasks";
import { defaultFileName, downloadFile, fetchFile, resolveFile } from "@touchmark/tasks/internal/files";
import type { Invocation } from "../../session/invocation.ts";
import { taskCommand } from "../../session/task-command.ts";
import { usageError } from "../../terminal/errors.ts";

interface DownloadFlags {
  readonly out?: string;
  readonly kit?: true;
  readonly machine?: string;
  readonly saveCiphertext?: string;
  readonly saveKey?: string;
}

/** Runs before the request, so that nobody pays a fee for a file that cannot be saved. */
function checkDestination(
  flag: string,
  path: string | undefined,
  { mayExist }: { readonly mayExist: boolean },
) {
  if (path === undefined) return;
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing !== undefined && !(mayExist && existing.isFile())) {
    throw usageError(`${path} already exists`, `Choose another file name with ${flag}.`);
  }
  try {
    accessSync(dirname(path), constants.W_OK);
  } catch (cause) {
    throw usageError(`cannot write to ${dirname(path)}`, `Create the directory, or change ${flag}.`, cause);
  }
}

async function localEncryptionKeys({ session: { keys } }: Invocation): Promise<readonly EncryptionKeyPair[]> {
  return (await Promise.all(keys.names().map((it) => keys.machineEncryptionKeys(it)))).flat();
}

export const addCommands = taskCommand(downloadFile, {
  flags: [
    ["-o, --out <path>", "Where to save the file (default: its published name, in this directory)"],
    ["--machine <key>", "Sign the request with this machine key, and only read as --as"],
    ["--save-ciphertext <path>", "Also save the encrypted file, in the age format"],
    ["--save-key <path>", "Also save the file's key, for `age --decrypt --identity`"],
  ],
  async run(cli, entries, flags: DownloadFlags) {
    const { client } = cli;
    const { saveCiphertext, saveKey } = flags;
    // A public file needs no registered key, so the task's own field cannot look it up.
    const licensee = await cli.reader();
    const id = await resolveFile(client, { text: `${entries["file"]}`, isKit: flags.kit, licensee });
    const out = flags.out ?? (await defaultFileName(client, id));
    // The designer chooses the default name, so it must never replace a file.
    checkDestination("--out", out, { mayExist: flags.out !== undefined });
    checkDestination("--save-ciphertext", saveCiphertext, { mayExist: true });
    checkDestination("--save-key", saveKey, { mayExist: false });
    const saveTo = (path: string) => (bytes: AsyncIterable<Uint8Array>) => {
      client.stopDryRunBefore(`write ${path}`);
      return saveStream(path, bytes);
    };
    const destination = {
      machineKeys: await localEncryptionKeys(cli),
      machineSigner: flags.machine === undefined ? undefined : await cli.signer(flags.machine),
      save: saveTo(out),
      saveCiphertext: saveCiphertext === undefined ? undefined : saveTo(saveCiphertext),
    };
    // Every task needs a key. A reader without one can still fetch a public file, because that signs nothing.
    const { record, request, key } = cli.hasKey
      ? (await performTask(client, downloadFile, entries, { file: id, kit: false, destination })).result
      : await fetchFile(client, { ...destination, file: id });
    if (key === undefined && (saveKey ?? saveCiphertext) !== undefined) {
      cli.warn("the file is public, so it has no key or ciphertext to save");
    }
    if (key !== undefined && saveKey !== undefined) await addEncryptionKey(saveKey, key);
    cli.done({
      message: `Saved ${out}. It matches the digest on the ledger.`,
      fields: {
        file: idToText("file", id),
        request: request && idToText("freq", request),
        path: out,
        digest: bytesToHex(contentDigestOf(record)),
      },
      next: [`file show ${shortId("file", id)}`],
    });
  },
});
