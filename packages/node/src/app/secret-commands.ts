/** N-598: The commands that add ledger secrets to a home. The node announces the newest one when it next starts. */
import { newLedgerSecret } from "@touchmark/client/keys";
import { bytesToHex } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { type LedgerSecret, laterSecretDigest } from "@touchmark/state";
import type { Command } from "commander";
import { homePaths, readGenesis, toHomeError } from "../config/home.ts";
import { addSecrets, parseSecrets, readSecretText } from "../config/secret-file.ts";

/** The part of a run of the program that these commands use. */
interface Run {
  readonly home: string;
  usageError(message: string): never;
  print(result: unknown, text?: string): void;
}

const RESTART = "Restart the node, and make a new backup.";

function openSecretFile(run: Run) {
  const { secret: file, genesis: genesisFile } = homePaths(run.home);
  const genesis = readGenesis(genesisFile);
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
    "The secret changes when every validator has it. `touchmark chain validators` shows the progress.",
  ];
  run.print({ file, digest }, lines.join("\n"));
}

function install(run: Run, from: string): void {
  const { file, genesis, add, digestOf } = openSecretFile(run);
  const [source, name] = from === "-" ? [0, "standard input"] : [from, from];
  const { laterSecrets } = parseSecrets(readSecretText(source, name), genesis, name);
  const newest = laterSecrets.at(-1);
  if (newest === undefined)
    run.usageError(
      `${name} has only the first secret. Use the file of a node that ran \`touchmark node secret rotate\`.`,
    );
  const isChanged = add(laterSecrets);
  const digest = digestOf(newest);
  const outcome = isChanged ? RESTART : "Nothing was changed.";
  run.print({ file, digest, isChanged }, `The newest secret in ${file} has the digest ${digest}. ${outcome}`);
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
