import { existsSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Height } from "@touchmark/core";
import { homePaths } from "../config/home.ts";
import { ChainReader } from "../execution/chain-reader.ts";
import { NodeError } from "../runtime/errors.ts";
import { makeBackup, restoreHome } from "./backup.ts";
import { diffNodes, type NodesDiff } from "./diff.ts";
import { dumpOf } from "./dump.ts";
import { askNode } from "./operator-link.ts";
import { rollback } from "./rollback.ts";
import { importSnapshot } from "./snapshot-home.ts";
import { type VerifySummary, verifyChain } from "./verify-chain.ts";

/** What was said on a command line, as these commands need it. */
export interface UpkeepCall {
  readonly home: string;
  readonly isJson: boolean;
  /** What stands behind the command's words. */
  readonly rest: readonly string[];
  /** The value of a flag. Without it the call is refused. */
  needed(flag: string): string;
  text(flag: string): string | undefined;
  height(flag: string): Height;
  isSaid(flag: string): boolean;
  /** What seals a key that is made. */
  newPassphrase(): string | undefined;
  out(text: string): void;
  err(text: string): void;
}

/** N-110 to N-114: whether all is as it should be. */
type Command = (call: UpkeepCall) => Promise<boolean>;

function print(call: UpkeepCall, result: unknown): true {
  call.out(`${JSON.stringify(result)}\n`);
  return true;
}

async function verify(call: UpkeepCall): Promise<boolean> {
  const { home, isJson } = call;
  const summary = await verifyChain(
    { home, snapshot: call.text("snapshot"), withSenders: call.isSaid("signatures") },
    ({ height, to, blocksPerSecond }) =>
      call.err(`verify: height ${height} of ${to}, ${blocksPerSecond} blocks a second\n`),
  );
  if (isJson) print(call, summary);
  else call.out(`${verifyText(summary)}\n`);
  return summary.difference === undefined;
}

function verifyText(summary: VerifySummary): string {
  const { from, to, transactions, certificates, certifiedTo, signatures, seconds, difference } = summary;
  if (difference !== undefined) return `verify: height ${difference.height} differs: ${difference.what}`;
  const senders = signatures === 0 ? [] : [`${signatures} signatures of senders`];
  const counts = [`${transactions} transactions`, `${certificates} certificates`, ...senders, `${seconds} s`];
  const newer = to > certifiedTo ? `; heights from ${certifiedTo + 1} on have no certificate yet` : "";
  return `verify: heights ${from + 1} to ${certifiedTo} are as they were signed: ${counts.join(", ")}${newer}`;
}

async function goBack(call: UpkeepCall): Promise<boolean> {
  const ask = { home: call.home, to: call.height("to"), snapshot: call.text("snapshot") };
  return print(
    call,
    await rollback(ask, (height) => {
      if (height % 1_000 === 0) call.err(`rollback: height ${height} of ${ask.to}\n`);
    }),
  );
}

/** What the running node has written; nothing where none runs. A service may have folders that nobody else sees. */
async function writtenByNode(call: UpkeepCall, kind: "backup" | "snapshot", to: string): Promise<unknown> {
  const made = await askNode(homePaths(call.home).operatorLink, { kind, to });
  if (made !== undefined && !existsSync(to)) throw new NodeError("BACKUP_ELSEWHERE", { at: to });
  return made;
}

/** By the node that runs there, or by this program where none runs. */
async function backup(call: UpkeepCall): Promise<boolean> {
  const to = resolve(call.needed("to"));
  return print(call, (await writtenByNode(call, "backup", to)) ?? (await makeBackup(call.home, to)));
}

async function restore(call: UpkeepCall): Promise<boolean> {
  const plan = { backup: call.needed("backup"), home: call.home, passphrase: call.newPassphrase() };
  return print(call, await restoreHome(plan));
}

async function exportSnapshot(call: UpkeepCall): Promise<boolean> {
  const to = resolve(call.needed("to"));
  const made = await writtenByNode(call, "snapshot", to);
  if (made === undefined) throw new NodeError("NODE_STOPPED", { at: call.home });
  return print(call, made);
}

async function importFile(call: UpkeepCall): Promise<boolean> {
  return print(call, await importSnapshot(call.home, call.needed("snapshot")));
}

async function dump(call: UpkeepCall): Promise<boolean> {
  const to = resolve(call.needed("to"));
  const paths = homePaths(call.home);
  const found = (await askNode(paths.operatorLink, { kind: "dump" })) ?? (await dumpOfStopped(call.home));
  try {
    writeFileSync(to, `${JSON.stringify(found, undefined, 1)}\n`, { flag: "wx", mode: 0o600 });
  } catch (cause) {
    throw new NodeError("BACKUP_EXISTS", { at: to, cause });
  }
  return print(call, { dump: to });
}

async function dumpOfStopped(home: string): Promise<unknown> {
  const paths = homePaths(home);
  const reader = await ChainReader.open(paths.chain);
  try {
    return dumpOf(paths, reader, undefined);
  } finally {
    await reader.close();
  }
}

async function diff(call: UpkeepCall): Promise<boolean> {
  const [a = call.needed("a"), b = call.needed("b")] = call.rest;
  const found = await diffNodes(a, b);
  if (call.isJson) print(call, found);
  else call.out(`${diffText(found)}\n`);
  return found.first === undefined && found.leafCount === 0;
}

function diffText({ compared: { from, to }, first, leaves, leafCount }: NodesDiff): string {
  const heights =
    first === undefined
      ? from > to
        ? `neither has blocks up to height ${to}`
        : `heights ${from} to ${to} are the same`
      : [`height ${first.height} is the first that differs`, ...first.what.map((it) => `  ${it}`)].join("\n");
  const listed = (leaves ?? []).map(
    ({ keyspace, key, a, b }) => `  ${keyspace} ${key}: ${a ?? "none"} and ${b ?? "none"}`,
  );
  return [heights, ...(leaves === undefined ? [] : [`${leafCount} leaves differ`]), ...listed].join("\n");
}

export const UPKEEP_COMMANDS: ReadonlyMap<string, Command> = new Map([
  ["verify", verify],
  ["rollback", goBack],
  ["backup", backup],
  ["restore", restore],
  ["snapshot export", exportSnapshot],
  ["snapshot import", importFile],
  ["debug dump", dump],
  ["debug diff", diff],
]);

/** How many words name a command that begins with this one. */
export function wordsOf(first: string | undefined): number {
  return first !== undefined && [...UPKEEP_COMMANDS.keys()].some((it) => it.startsWith(`${first} `)) ? 2 : 1;
}

export const UPKEEP_USAGE = `       touchmark-node verify --home DIR [--snapshot FILE] [--signatures] [--json]
       touchmark-node rollback --home DIR --to HEIGHT [--snapshot FILE]
       touchmark-node backup --home DIR --to FOLDER
       touchmark-node restore --home DIR --backup FOLDER [--passphrase-file FILE | --insecure-plain-keys]
       touchmark-node snapshot export --home DIR --to FILE
       touchmark-node snapshot import --home DIR --snapshot FILE
       touchmark-node debug dump --home DIR --to FILE
       touchmark-node debug diff HOME_OR_DUMP HOME_OR_DUMP [--json]
`;
