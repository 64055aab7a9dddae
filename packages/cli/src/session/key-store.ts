import { existsSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { type EncryptionKeyPair, newEncryptionKeyPair } from "@touchmark/client/files";
import {
  checkPassphrase,
  createDirectory,
  currentEncryptionKey,
  DEVNET_FILE,
  encryptionKeyPathOf,
  encryptionKeysNeedPassphrase,
  isHsmKeyFile,
  KeyFileError,
  keyNeedsPassphrase,
  nativeSignerOf,
  openSigner,
  readEncryptionKeys,
  readKeyFile,
  readPublicKey,
  writeDurably,
  writeKeyFile,
} from "@touchmark/client/native";
import { bytesToHex, type SecretKey, type Signer } from "@touchmark/core";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { checkName } from "../terminal/flags.ts";
import type { Io } from "../terminal/io.ts";

const EXTENSION = ".json";
export const PASSPHRASE_VARIABLE = "TOUCHMARK_PASSPHRASE";

export interface KeyStoreOptions {
  readonly home: string;
  readonly passphraseFile: string | undefined;
  /** Keeps new keys in memory only. */
  readonly isDryRun?: boolean;
}

interface WriteOptions {
  readonly isPlain: boolean;
}

/** The user's named keys, stored as key files (N-80) in the `keys` directory of the home. */
export class KeyStore {
  private readonly directory: string;
  private readonly io: Io;
  private readonly passphraseFile: string | undefined;
  private filePassphrase: string | undefined;
  private readonly isDryRun: boolean;
  /** A command can both sign in and sign a transaction, but asks for the passphrase only once. */
  private readonly unlocked = new Map<string, Promise<SecretKey>>();
  /** The passphrases given for key files, which also protect their encryption keys. */
  private readonly passphrases = new Map<string, string>();
  private firstNames: readonly string[] | undefined;

  constructor(io: Io, { home, passphraseFile, isDryRun = false }: KeyStoreOptions) {
    this.isDryRun = isDryRun;
    this.io = io;
    this.directory = join(home, "keys");
    this.passphraseFile = passphraseFile;
  }

  get isDevnet(): boolean {
    return existsSync(join(this.directory, "..", DEVNET_FILE));
  }

  path(name: string): string {
    checkName("key name", name);
    return join(this.directory, `${name}${EXTENSION}`);
  }

  names(): readonly string[] {
    try {
      const files = readdirSync(this.directory).filter((it) => it.endsWith(EXTENSION));
      return files.map((it) => it.slice(0, -EXTENSION.length)).sort((a, b) => (a < b ? -1 : 1));
    } catch (error) {
      if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
      throw new KeyFileError("KEY_FILE_IO", { path: this.directory, cause: error });
    }
  }

  /** A command that creates a key still signs and reads with the key that was the only one before. */
  namesAtStart(): readonly string[] {
    this.firstNames ??= this.names();
    return this.firstNames;
  }

  async publicKey(name: string): Promise<string> {
    const path = this.path(name);
    const unlocked = this.isDryRun ? await this.unlocked.get(path) : undefined;
    return bytesToHex(
      unlocked === undefined ? await readPublicKey(path) : nativeSignerOf(unlocked).publicKey,
    );
  }

  read(name: string): Promise<SecretKey> {
    return this.readFile(this.path(name), name);
  }

  /** N-191: the encryption keys of a machine's key, oldest first. The encrypted keys of validators are left out. */
  async machineEncryptionKeys(name: string): Promise<readonly EncryptionKeyPair[]> {
    const path = encryptionKeyPathOf(this.path(name));
    return (await encryptionKeysNeedPassphrase(path)) ? [] : await readEncryptionKeys(path);
  }

  /** The newest of them, or a new one. It has no passphrase, because a gateway reads it unattended. */
  async machineEncryptionKey(name: string): Promise<EncryptionKeyPair> {
    if (this.isDryRun) return (await this.machineEncryptionKeys(name)).at(-1) ?? newEncryptionKeyPair();
    return await currentEncryptionKey(encryptionKeyPathOf(this.path(name)));
  }

  /** N-590: the encryption keys beside a validator's key file, oldest first. */
  custodianKeys(keyFile: string): Promise<readonly EncryptionKeyPair[]> {
    return readEncryptionKeys(encryptionKeyPathOf(keyFile), () => this.custodianPassphrase(keyFile));
  }

  /** The newest of them. Creates one if there is none. */
  async custodianKey(keyFile: string, label = keyFile): Promise<EncryptionKeyPair> {
    if (this.isDryRun) return (await this.custodianKeys(keyFile)).at(-1) ?? newEncryptionKeyPair();
    const passphrase = await this.custodianPassphrase(keyFile, label);
    return await currentEncryptionKey(encryptionKeyPathOf(keyFile), passphrase);
  }

  /** The passphrase of a validator's key file. If a remote signer holds that key, only its encryption keys have one. */
  async custodianPassphrase(keyFile: string, label = keyFile): Promise<string | undefined> {
    if (existsSync(keyFile) && (await keyNeedsPassphrase(keyFile))) {
      const passphrase = await this.passphraseOf(keyFile, label);
      if (await isHsmKeyFile(keyFile)) await checkPassphrase(keyFile, passphrase);
      else await this.readFile(keyFile, label);
      return passphrase;
    }
    const path = encryptionKeyPathOf(keyFile);
    if (await encryptionKeysNeedPassphrase(path)) return await this.passphrase(`Passphrase for ${path}: `);
    return undefined;
  }

  /** Reads a key file outside the store, such as a node's validator key. */
  readFile(path: string, label = path): Promise<SecretKey> {
    return this.unlocked.getOrInsertComputed(path, () =>
      readKeyFile(path, () => this.passphraseOf(path, label)),
    );
  }

  /** Opens a validator key, which may be in an HSM (N-570). */
  async validatorSigner(path: string, label = path): Promise<Signer> {
    if (this.unlocked.has(path) || !(await isHsmKeyFile(path))) {
      return nativeSignerOf(await this.readFile(path, label));
    }
    return await openSigner(path, () => this.passphraseOf(path, label));
  }

  /** Stores a new key, encrypted unless `isPlain` is set. Never overwrites one. */
  async write(name: string, secret: SecretKey, options: WriteOptions): Promise<void> {
    const path = this.path(name);
    if (this.names().includes(name)) throw new KeyFileError("KEY_FILE_EXISTS", { path });
    await this.writeFile(path, secret, options, name);
  }

  /** Like `write`, for a key file outside the store. */
  async writeFile(path: string, secret: SecretKey, { isPlain }: WriteOptions, label = path): Promise<void> {
    // A devnet's keys protect nothing, so there is no prompt for a passphrase.
    const isTestKey = this.isDevnet && this.configuredPassphrase() === undefined;
    if (!this.isDryRun) {
      const passphrase = isPlain || isTestKey ? undefined : await this.newPassphrase(label);
      createDirectory(dirname(path));
      await writeKeyFile(path, secret, passphrase);
      if (passphrase !== undefined) this.passphrases.set(path, passphrase);
    }
    this.unlocked.set(path, Promise.resolve(secret));
  }

  /** Gives the key `by` the name `name`. After a crash at any point, both keys still exist. */
  replace(name: string, { by, keepAs }: { readonly by: string; readonly keepAs: string }): void {
    writeDurably(this.path(keepAs), readFileSync(this.path(name), "utf8"));
    renameSync(this.path(by), this.path(name));
    this.unlocked.delete(this.path(name));
    this.passphrases.delete(this.path(name));
  }

  private async passphraseOf(path: string, label: string): Promise<string> {
    const passphrase = this.passphrases.get(path) ?? (await this.passphrase(`Passphrase for ${label}: `));
    this.passphrases.set(path, passphrase);
    return passphrase;
  }

  private async passphrase(question: string): Promise<string> {
    const configuredPassphrase = this.configuredPassphrase() ?? (await this.io.promptHidden(question));
    if (configuredPassphrase !== undefined) return configuredPassphrase;
    const advice = `Set ${PASSPHRASE_VARIABLE}, or pass --passphrase-file.`;
    throw new CliError(
      "PASSPHRASE_MISSING",
      EXIT.key,
      "a passphrase is required, but there is no terminal to prompt on",
      advice,
    );
  }

  private async newPassphrase(name: string): Promise<string> {
    const configuredPassphrase = this.configuredPassphrase();
    const first = configuredPassphrase ?? (await this.passphrase(`New passphrase for ${name}: `));
    if (first === "") {
      throw usageError(
        "the passphrase must not be empty",
        "To store the key unencrypted, pass --insecure-plain-keys.",
      );
    }
    if (configuredPassphrase === undefined && (await this.passphrase("Again: ")) !== first) {
      throw new CliError(
        "PASSPHRASE_MISMATCH",
        EXIT.key,
        "the passphrases do not match",
        "No key was written. Try again.",
      );
    }
    return first;
  }

  /** The configured passphrase, or else each different one that the user has typed. */
  knownPassphrases(): readonly string[] {
    const configured = this.configuredPassphrase();
    return configured === undefined ? [...new Set(this.passphrases.values())] : [configured];
  }

  /** The file is read only once, because it can be a pipe, or be readable only by root. */
  configuredPassphrase(): string | undefined {
    if (this.passphraseFile === undefined) return this.io.env[PASSPHRASE_VARIABLE];
    try {
      // Editors usually add a final newline.
      this.filePassphrase ??= readFileSync(this.passphraseFile, "utf8").replace(/\r?\n$/, "");
      return this.filePassphrase;
    } catch (cause) {
      const message = `cannot read passphrase file ${this.passphraseFile}`;
      throw usageError(message, "Check the path given to --passphrase-file.", cause);
    }
  }
}
