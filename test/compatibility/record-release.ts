/** Records the interfaces and the files of this minor release, for later releases to test. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { brotliCompressSync, constants } from "node:zlib";
import { Api, op } from "@touchmark/client";
import { Amount } from "@touchmark/core";
import { Actors, existingDevnet } from "@touchmark/devnet";
import { SUPPORTED_VERSION } from "@touchmark/state";
import { interfaceNames } from "./interfaces.ts";
import {
  CURRENT_RELEASE,
  createIdentity,
  ENTRIES,
  FILES_ARCHIVE,
  INTERFACES_FILE,
  isReleased,
  LEDGER_VERSION_FILE,
  RELEASES_DIRECTORY,
  recordedReleases,
} from "./releases.ts";

const TOUCHMARK = join(import.meta.dirname, "../../scripts/touchmark.ts");
const PORT_BASE = 17_700;
const API_URL = `http://127.0.0.1:${PORT_BASE + 2}`;
const ARCHIVE_BYTES_MAX = 2 ** 30;
/** A snapshot needs a checkpoint, and the first one is at height 1,000 (S-8). */
const HEIGHT_AFTER_CHECKPOINT = 1_010;

async function payUntilCheckpoint(home: string): Promise<void> {
  const actors = new Actors(existingDevnet(home), new AbortController().signal);
  const api = new Api({ url: API_URL });
  const payment = op("pay.transfer", { to: actors.account("mia"), currency: "EUR", amount: Amount.of(1) });
  for (let at = 0; (await api.status()).finalHeight < HEIGHT_AFTER_CHECKPOINT; at++)
    await (await actors.once("cy", `payment-${at}`)).submit("payment", at, () => [payment]);
}

/** Runs a demo on one validator, and returns a tar file with what the node and its commands wrote. */
async function recordFiles(cwd: string): Promise<Uint8Array> {
  const env = { PATH: process.env["PATH"] };
  const touchmark = (line: string) =>
    execFileSync(process.execPath, [TOUCHMARK, ...line.split(" ")], { cwd, env });
  const flags = `--home . --validators 1 --port-base ${PORT_BASE} --no-servers --demo recall`.split(" ");
  const devnet = spawn(process.execPath, [TOUCHMARK, "devnet", ...flags], {
    cwd,
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(devnet, "exit");
  try {
    for await (const line of createInterface(devnet.stdout)) if (line.includes("Press Ctrl-C")) break;
    const recipient = createIdentity(join(cwd, "identity"));
    touchmark(`node backup --home ${ENTRIES.home} --to backup.age --recipient ${recipient}`);
    execFileSync("age", ["--decrypt", "-i", "identity", "-o", ENTRIES.backup, "backup.age"], { cwd });
    await payUntilCheckpoint(cwd);
    const proof = touchmark(`chain proof get EUR --home . --node ${API_URL}`);
    writeFileSync(join(cwd, ENTRIES.proof), proof);
    touchmark(`node snapshot export --home ${ENTRIES.home} --to ${ENTRIES.snapshot}`);
  } finally {
    devnet.stdout.resume();
    devnet.kill("SIGINT");
    await exited;
  }
  const tar = ["--create", "--numeric-owner", ...Object.values(ENTRIES)];
  return execFileSync("tar", tar, { cwd, maxBuffer: ARCHIVE_BYTES_MAX });
}

export async function recordRelease(): Promise<void> {
  const directory = join(RELEASES_DIRECTORY, CURRENT_RELEASE);
  const scratch = mkdtempSync(join(tmpdir(), "touchmark-record-"));
  try {
    const files = await recordFiles(scratch);
    const names = [...(await interfaceNames())].sort((a, b) => a.localeCompare(b, "en"));
    for (const name of recordedReleases().filter((it) => !isReleased(it)))
      rmSync(join(RELEASES_DIRECTORY, name), { recursive: true });
    mkdirSync(directory, { recursive: true });
    writeFileSync(
      join(directory, FILES_ARCHIVE),
      brotliCompressSync(files, { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } }),
    );
    writeFileSync(join(directory, INTERFACES_FILE), brotliCompressSync(names.join("\n")));
    writeFileSync(join(directory, LEDGER_VERSION_FILE), `${SUPPORTED_VERSION}\n`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
