/** N-611: commands for the keys and settings of NTAG 424 DNA tags, and for software tags. They need no node. */

import { writeFileSync } from "node:fs";
import { hasCode, writeDurably } from "@touchmark/client/native";
import { bytesToHex, fromJson, isRejection, toJson } from "@touchmark/core";
import type { SoftwareTag, TagOptions, TagSettings } from "@touchmark/standards";
import { parseTagUid } from "@touchmark/tasks/internal/units";
import { command, commands } from "../../session/command.ts";
import type { Session } from "../../session/session.ts";
import { usageError } from "../../terminal/errors.ts";
import { readJson, readText } from "../../terminal/files.ts";
import { type Flag, requiredOption } from "../../terminal/flags.ts";

const OWNER_ONLY = 0o600;
const EXAMPLE_FLAGS = "--master-key master.key --url http://127.0.0.1:7800/ntag";

interface TagFlags {
  readonly masterKey: string;
  readonly url: string;
  readonly plain?: boolean;
  readonly tamperLoop?: boolean;
}

/** The package is large, and most commands do not need it. */
function standards() {
  return import("@touchmark/standards");
}

function hex(bytes: Uint8Array): string {
  return bytesToHex(bytes).toUpperCase();
}

function createSecretFile(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: "wx", mode: OWNER_ONLY, flush: true });
  } catch (cause) {
    if (hasCode(cause, "EEXIST")) {
      throw usageError(`${path} already exists`, "Choose another file name.", cause);
    }
    throw usageError(`cannot create ${path}`, "Check that the directory exists and is writable.", cause);
  }
}

async function tagFileText(tag: SoftwareTag): Promise<string> {
  return `${JSON.stringify(toJson((await standards()).softwareTagSchema, tag), undefined, 2)}\n`;
}

const TAG_FLAGS: readonly Flag[] = [
  requiredOption("--master-key <file>", "The file from `touchmark unit ntag create-key`"),
  requiredOption("--url <url>", "The verifier's public URL, followed by /ntag"),
  ["--tamper-loop", "The chip is an NTAG 424 DNA TagTamper"],
  ["--plain", "Show the UID and the counter in the URL instead of encrypting them"],
];

async function parseTagFlags({ io }: Session, flags: TagFlags) {
  const masterKey = (await standards()).parseMasterKey(flags.masterKey, await readText(io, flags.masterKey));
  const options: TagOptions = {
    url: flags.url,
    isPlain: flags.plain === true,
    hasTamperLoop: flags.tamperLoop === true,
  };
  return { masterKey, options };
}

/** The names are those of NXP's data sheet. */
async function sdmFields({ picc, fileData, macInputOffset, macOffset }: TagSettings) {
  const { META_READ_KEY_NUMBER, FILE_READ_KEY_NUMBER } = await standards();
  const isEncrypted = "dataOffset" in picc;
  return {
    AccessRights: "Read: free. Write, ReadWrite and Change: key 0",
    SDMOptions: `UID, SDMReadCtr, ${fileData === undefined ? "" : "SDMENCFileData, TTStatus, "}ASCII`,
    SDMMetaRead: isEncrypted ? `key ${META_READ_KEY_NUMBER}` : "free",
    SDMFileRead: `key ${FILE_READ_KEY_NUMBER}`,
    SDMCtrRet: "no access",
    ...(isEncrypted
      ? { PICCDataOffset: picc.dataOffset }
      : { UIDOffset: picc.uidOffset, SDMReadCtrOffset: picc.counterOffset }),
    TTStatusOffset: fileData?.offset,
    SDMMACInputOffset: macInputOffset,
    SDMENCOffset: fileData?.offset,
    SDMENCLength: fileData?.length,
    SDMMACOffset: macOffset,
  };
}

const createKeyCommand = command("unit ntag create-key <file>", {
  summary: "Create the master key from which the keys of all tags are derived",
  details: "Give it only to the seal issuer and the verifiers. Anyone who has it can imitate every tag.",
  examples: ["unit ntag create-key master.key"],
}).onSession(async ({ out }, file: string) => {
  createSecretFile(file, `${hex((await standards()).newMasterKey())}\n`);
  out.note("Created a master key. Back it up: without it, its tags cannot be checked.");
  out.record({ file });
});

const settingsCommand = command("unit ntag settings <uid>", {
  summary: "Print the keys and settings to write to a real tag",
  details: "The output is secret. Offsets are decimal, in bytes from the start of the NDEF file (file 02).",
  examples: [`unit ntag settings 04DE5F1EACC040 ${EXAMPLE_FLAGS}`],
  flags: TAG_FLAGS,
}).onSession(async (session, text: string, flags: TagFlags) => {
  const { tagKeys, tagSettings } = await standards();
  const uid = parseTagUid(text);
  const { masterKey, options } = await parseTagFlags(session, flags);
  const tag = tagSettings(options);
  session.out.record({
    UID: hex(uid),
    URL: tag.template,
    NDEFFile: hex(tag.ndefFile),
    ...(await sdmFields(tag)),
    ...Object.fromEntries(tagKeys(masterKey, uid).map((key, number) => [`Key${number}`, hex(key)])),
  });
});

const createCommand = command("unit ntag create <file>", {
  summary: "Create a software tag in a file (for tests and demos only)",
  examples: [`unit ntag create tag.json ${EXAMPLE_FLAGS} --tamper-loop`],
  flags: [["--uid <uid>", "The tag's UID, as 14 hex digits (default: random)"], ...TAG_FLAGS],
}).onSession(async (session, file: string, flags: TagFlags & { uid?: string }) => {
  const { newSoftwareTag, randomTagUid } = await standards();
  const uid = flags.uid === undefined ? randomTagUid() : parseTagUid(flags.uid);
  const { masterKey, options } = await parseTagFlags(session, flags);
  createSecretFile(file, await tagFileText(newSoftwareTag(masterKey, uid, options)));
  session.out.record({ file, uid: hex(uid) });
});

const tapCommand = command("unit ntag tap <file>", {
  summary: "Tap a software tag, and print the URL that a phone would open",
  examples: ["unit ntag tap tag.json"],
  flags: [["--open-loop", "Break the tag's tamper loop first. This is permanent"]],
}).onSession(async ({ io, out }, file: string, { openLoop = false }: { openLoop?: boolean }) => {
  const { softwareTagSchema, tapSoftwareTag } = await standards();
  const before = fromJson(softwareTagSchema, await readJson(io, file));
  if (isRejection(before)) {
    throw usageError(`${file} is not a software tag`, "Create one with `touchmark unit ntag create`.");
  }
  if (openLoop && !before.hasTamperLoop) {
    throw usageError(`${file} has no tamper loop`, "Create a tag with --tamper-loop.");
  }
  const { url, tag } = tapSoftwareTag({ ...before, isLoopOpen: before.isLoopOpen || openLoop });
  writeDurably(file, await tagFileText(tag));
  out.value("url", url);
});

export const addNtagKeyCommands = commands(createKeyCommand, settingsCommand, createCommand, tapCommand);
