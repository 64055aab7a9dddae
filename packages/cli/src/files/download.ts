/** The command that saves a stored file on this computer. */

import { accessSync, constants, statSync } from "node:fs";
import { dirname } from "node:path";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { addEncryptionKey, saveStream } from "@touchmark/client/native";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import { contentDigestOf } from "@touchmark/state";
import { defaultFileName, fetchFile, resolveFile } from "@touchmark/tasks/files";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";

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
  if (existing !== undefined && !(mayExist && existing.isFile()))
    throw usageError(`${path} already exists`, `Choose another file name with ${flag}.`);
  try {
    accessSync(dirname(path), constants.W_OK);
  } catch (cause) {
    throw usageError(`cannot write to ${dirname(path)}`, `Create the directory, or change ${flag}.`, cause);
  }
}

async function localEncryptionKeys({ session: { keys } }: Invocation): Promise<readonly EncryptionKeyPair[]> {
  return (await Promise.all(keys.names().map((it) => keys.encryptionKeys(it)))).flat();
}

export function addDownloadCommand(file: Command, sessionOf: SessionOf): void {
  const command = defineCommand(file, "download <file>", {
    summary: "Download, decrypt and verify a file",
    details:
      "Name the file by its id, a design's title, the id of a version, kit or order, or the digest of a file of your own. You confirm first if there is an access fee, or if you need to take a licence. Repeat an interrupted command to resume the download.",
    examples: [
      'file download "Wheel hub" --out copy.stl --as mia',
      'file download "Wheel hub" --kit --as mia',
    ],
  })
    .option("-o, --out <path>", "Where to save the file (default: its published name, in this directory)")
    .option("--kit", "Get the settings file of the design's kit")
    .option("--machine <key>", "Sign the request with this machine key, and only read as --as")
    .option("--save-ciphertext <path>", "Also save the encrypted file, in the age format")
    .option("--save-key <path>", "Also save the file's key, for `age --decrypt --identity`");
  onWrite(command, sessionOf, async (cli, text: string, flags: DownloadFlags) => {
    const { client } = cli;
    const { saveCiphertext, saveKey } = flags;
    // A public file needs no registered key.
    const licensee =
      client.options.for ?? (cli.hasKey ? await client.holderOf(await client.publicKey()) : undefined);
    const id = await resolveFile(client, { text, isKit: flags.kit, licensee });
    const out = flags.out ?? (await defaultFileName(client, id));
    // The designer chooses the default name, so it must never replace a file.
    checkDestination("--out", out, { mayExist: flags.out !== undefined });
    checkDestination("--save-ciphertext", saveCiphertext, { mayExist: true });
    checkDestination("--save-key", saveKey, { mayExist: false });
    const saveTo = (path: string) => (bytes: AsyncIterable<Uint8Array>) => {
      client.stopDryRunBefore(`write ${path}`);
      return saveStream(path, bytes);
    };
    const { record, request, key } = await fetchFile(client, {
      file: id,
      machineKeys: await localEncryptionKeys(cli),
      machineSigner: flags.machine === undefined ? undefined : await cli.signer(flags.machine),
      save: saveTo(out),
      saveCiphertext: saveCiphertext === undefined ? undefined : saveTo(saveCiphertext),
    });
    if (key === undefined && (saveKey ?? saveCiphertext) !== undefined)
      cli.warn("the file is public, so it has no key or ciphertext to save");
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
  });
}
