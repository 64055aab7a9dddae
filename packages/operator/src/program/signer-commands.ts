/** The commands that keep the validator key outside the node: `signer` and `hsm`. */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { createDirectory, type HsmKeyOrigin, readKeyFile, writeHsmKeyFile } from "@touchmark/client/native";
import { toHomeError } from "@touchmark/node/config/home";
import {
  ensureConnectionKey,
  type HostAndPort,
  parseHostAndPort,
} from "@touchmark/node/signer/signer-endpoint";
import { runSigner } from "@touchmark/node/signer/signer-server";
import { isChainId } from "@touchmark/node/signer/signing-state";
import { Log } from "@touchmark/node/telemetry/log";
import { type Command, InvalidArgumentError } from "commander";

/** The parts of one run of `touchmark-node` that these commands use. */
interface Invocation {
  readonly program: Command;
  readonly io: {
    out(text: string): void;
    log?(line: string): void;
    onSignal(stop: () => void): void;
    onHangUp?(reload: () => void): void;
  };
  readonly flags: { readonly home?: string };
  readonly home: string;
  usageError(message: string): never;
  print(result: unknown, text?: string): void;
  requirePassphrase(): Promise<string>;
  newPassphrase(flags: HsmFlags): string | undefined;
}

interface SignerFlags {
  readonly new?: true;
  readonly chain?: string;
  readonly socket?: string;
  readonly listen?: HostAndPort;
  readonly allow?: readonly string[];
}

function parseListenAddress(text: string): HostAndPort {
  const address = parseHostAndPort(text);
  if (address === undefined) throw new InvalidArgumentError("Expected HOST:PORT, such as 10.0.0.5:7704.");
  return address;
}

function parseChainId(text: string): string {
  if (isChainId(text)) return text;
  throw new InvalidArgumentError("Expected the chain id that `touchmark node genesis show` prints.");
}

function collectKey(text: string, keys: readonly string[] = []): readonly string[] {
  if (/^[0-9a-f]{64}$/.test(text)) return [...keys, text];
  throw new InvalidArgumentError("Expected the 64 hex digits that `touchmark node signer key` prints.");
}

function signer(run: Invocation, { listen, allow, chain, ...flags }: SignerFlags): Promise<void> {
  if (listen !== undefined && (allow === undefined || chain === undefined)) {
    run.usageError(
      "--listen needs --chain, and --allow with the key that `touchmark node signer key` prints on the node.",
    );
  }
  if (listen === undefined && allow !== undefined) run.usageError("--allow needs --listen.");
  const log = new Log({ level: "info", format: "json", write: run.io.log ?? run.io.out, now: Date.now });
  run.io.onHangUp?.(() =>
    log.info("ignored SIGHUP; a signer has no configuration file or certificate to reload"),
  );
  return runSigner({
    home: run.flags.home ?? run.usageError("the signer needs its own directory. Pass --home."),
    isNew: flags.new === true,
    chainId: chain,
    socket: flags.socket,
    tcp: listen && { ...listen, allowed: allow ?? [] },
    log,
    passphrase: () => run.requirePassphrase(),
    onSignal: run.io.onSignal,
  });
}

interface HsmFlags {
  readonly insecurePlainKeys?: true;
  readonly module: string;
  readonly token: string;
  readonly label: string;
  readonly pinFile: string;
  readonly to: string;
}

function hsmCommand(parent: Command, usage: string, description: string): Command {
  return parent
    .command(usage)
    .description(description)
    .requiredOption("--module <file>", "the vendor's PKCS#11 library")
    .requiredOption("--token <label>", "label of the token")
    .option("--label <label>", "label of the key in the token", "touchmark-validator")
    .requiredOption("--pin-file <file>", "file with the token's user PIN")
    .requiredOption("--to <file>", "key file to create, which stores the PIN under the passphrase")
    .option("--insecure-plain-keys", "store the PIN unencrypted");
}

async function withHomeErrors<T>(at: string, run: () => T | Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw toHomeError(error, at);
  }
}

async function createHsmKeyFile(run: Invocation, flags: HsmFlags, origin: HsmKeyOrigin): Promise<void> {
  const { token, label, to } = flags;
  const passphrase = run.newPassphrase(flags);
  const pin = await withHomeErrors(flags.pinFile, () =>
    readFileSync(flags.pinFile, "utf8").replace(/\r?\n$/, ""),
  );
  if (pin === "") run.usageError(`${flags.pinFile} is empty. Write the token's user PIN into it.`);
  const location = { module: resolve(flags.module), token, label };
  await withHomeErrors(to, () => createDirectory(dirname(to)));
  const key = await writeHsmKeyFile(to, { location, origin, pin, passphrase });
  run.print(
    { file: resolve(to), key },
    `Created ${to} for the key ${key}. Use it like any validator key file.`,
  );
}

export function addSignerCommands(run: Invocation): void {
  run.program
    .command("signer")
    .description("run a remote signer that holds the validator key")
    .option("--new", "create the signing state (first run only)")
    .option("--chain <id>", "sign only for this chain (default: the chain of the first vote)", parseChainId)
    .option("--socket <path>", "listen here and allow access by the signer's group")
    .option("--listen <host:port>", "listen here for a node on another host", parseListenAddress)
    .option("--allow <key>", "connection key of a node that may use --listen (repeatable)", collectKey)
    .action((flags: SignerFlags) => signer(run, flags))
    .command("key")
    .description("print the connection key of a node's or signer's home, and create it if necessary")
    .action(async () => {
      const key = await withHomeErrors(run.home, () => ensureConnectionKey(run.home));
      run.print({ key }, key);
    });
  const hsm = run.program.command("hsm").description("keep a validator key in an HSM, through PKCS#11");
  hsmCommand(hsm, "generate", "generate a key that cannot leave the token").action((flags: HsmFlags) =>
    createHsmKeyFile(run, flags, "generate"),
  );
  hsmCommand(hsm, "import <key-file>", "copy the key of a key file into the token").action(
    async (file: string, flags: HsmFlags) =>
      createHsmKeyFile(run, flags, await readKeyFile(file, () => run.requirePassphrase())),
  );
  hsmCommand(hsm, "link", "use a key that is already in the token, or a new PIN").action((flags: HsmFlags) =>
    createHsmKeyFile(run, flags, "existing"),
  );
}
