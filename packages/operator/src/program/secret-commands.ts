/** N-598: The commands that add ledger secrets to a home. The node announces the newest one when it next starts. */

import { text } from "node:stream/consumers";
import { newLedgerSecret } from "@touchmark/client/keys";
import { bytesToHex } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { homePaths, readGenesis, toHomeError } from "@touchmark/node/config/home";
import { addSecrets, parseSecrets, readSecretText } from "@touchmark/node/config/secret-file";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { type LedgerSecret, laterSecretDigest } from "@touchmark/state";
import type { Command } from "commander";

/** The part of a run of the program that these commands use. */
interface Run {
  readonly home: string;
  usageError(message: string): never;
  print(result: unknown, text?: string): void;
}

const RESTART = "Restart the node, and make a new backup.";

function openSecretFile(run: Run) {
  const { secret: file, genesis: genesisFile } = homePaths(run.home);
  const genesis = readGenesis(nodeLedger, genesisFile);
  if (genesis.secretDigest === undefined) run.usageError("this chain is public, so it has no ledger secret.");
  const add = (secrets: readonly LedgerSecret[]) => {
    try {
      return addSecrets(file, genesis, secrets);
    } catch (error) {
      throw toHomeError(error, file);
    }
  };
  const digestOf = (it: LedgerSecret) =>
    bytesToHex(laterSecretDigest({ chainId: genesis.chainId, hasher: nativeHasher }, it));
  return { file, genesis, add, digestOf };
}

function rotate(run: Run): void {
  const { file, add, digestOf } = openSecretFile(run);
  const secret = newLedgerSecret();
  add([secret]);
  const digest = digestOf(secret);
  const lines = [
    `Added a new ledger secret to ${file}. Its digest is ${digest}.`,
    `1. ${RESTART}`,
    "2. Send the file, encrypted, to the operator of every validator and follower. Each runs `touchmark node secret install`.",
    "The secret changes when every validator has prepared its state for it. `touchmark node doctor` shows the progress.",
  ];
  run.print({ file, digest }, lines.join("\n"));
}

async function install(run: Run, from: string): Promise<void> {
  const { file, genesis, add, digestOf } = openSecretFile(run);
  const [name, content] =
    from === "-" ? ["standard input", await text(process.stdin)] : [from, readSecretText(from)];
  const newest = add(parseSecrets(content, genesis, name).laterSecrets).at(-1);
  const digest = newest && digestOf(newest);
  const outcome =
    digest === undefined
      ? `Nothing was changed, because ${file} already has every secret in ${name}.`
      : `Added the ledger secret with the digest ${digest} to ${file}. ${RESTART}`;
  run.print({ file, digest }, outcome);
}

export function addSecretCommands(run: Run, program: Command): void {
  const secret = program.command("secret").description("rotate the ledger secret");
  secret
    .command("rotate")
    .description("generate the next ledger secret; only one operator runs this")
    .action(() => rotate(run));
  secret
    .command("install <file>")
    .description("add the secrets in another node's config/ledger.secret; - reads standard input")
    .action((file: string) => install(run, file));
}
