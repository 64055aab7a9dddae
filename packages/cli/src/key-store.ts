import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, type SecretKey } from "@touchmark/client";
import { KeyFileError, publicKeyOfFile, readKeyFile, writeKeyFile } from "@touchmark/client/native";
import { CliError, usage } from "./cli-error.ts";
import { EXIT } from "./exit-codes.ts";
import type { Io } from "./io.ts";

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;
const ENDING = ".json";
const PASSPHRASE_VARIABLE = "TOUCHMARK_PASSPHRASE";

export interface KeyStoreOptions {
  readonly home: string;
  readonly passphraseFile: string | undefined;
}

/** N-93: the keys of one user, by name, in `keys` of the home; files by N-80. */
export class KeyStore {
  private readonly directory: string;
  private readonly io: Io;
  private readonly passphraseFile: string | undefined;

  constructor(io: Io, { home, passphraseFile }: KeyStoreOptions) {
    this.io = io;
    this.directory = join(home, "keys");
    this.passphraseFile = passphraseFile;
  }

  path(name: string): string {
    if (!NAME.test(name)) {
      throw usage(
        `${JSON.stringify(name)} can't be the name of a key`,
        "letters, digits, dots, dashes; at most 64",
      );
    }
    return join(this.directory, `${name}${ENDING}`);
  }

  names(): readonly string[] {
    try {
      const files = readdirSync(this.directory).filter((it) => it.endsWith(ENDING));
      return files.map((it) => it.slice(0, -ENDING.length)).sort((a, b) => (a < b ? -1 : 1));
    } catch (error) {
      if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
      throw new KeyFileError("KEY_FILE_IO", { at: this.directory, cause: error });
    }
  }

  async publicKey(name: string): Promise<string> {
    return bytesToHex(await publicKeyOfFile(this.path(name)));
  }

  read(name: string): Promise<SecretKey> {
    return readKeyFile(this.path(name), () => this.passphrase(`Passphrase of ${name}: `));
  }

  /** A key that stands elsewhere, such as that of a node's home. */
  readFile(path: string): Promise<SecretKey> {
    return readKeyFile(path, () => this.passphrase(`Passphrase of ${path}: `));
  }

  /** Never over another one; plain only where that is asked for. */
  async write(name: string, secret: SecretKey, { isPlain }: { readonly isPlain: boolean }): Promise<void> {
    const path = this.path(name);
    if (this.names().includes(name)) throw new KeyFileError("KEY_FILE_EXISTS", { at: path });
    const passphrase = isPlain ? undefined : await this.newPassphrase(name);
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
    await writeKeyFile(path, secret, passphrase);
  }

  private async passphrase(question: string): Promise<string> {
    const said = this.said() ?? (await this.io.askHidden(question));
    if (said !== undefined) return said;
    const advice = `set ${PASSPHRASE_VARIABLE}, or name a file with --passphrase-file`;
    throw new CliError(
      "PASSPHRASE_MISSING",
      EXIT.key,
      "the key needs its passphrase, and nobody is here to say it",
      advice,
    );
  }

  private async newPassphrase(name: string): Promise<string> {
    const said = this.said();
    const first = said ?? (await this.passphrase(`New passphrase for ${name}: `));
    if (first === "")
      throw usage("an empty passphrase protects nothing", "--insecure-plain-keys keeps the key without one");
    if (said === undefined && (await this.passphrase("Again: ")) !== first) {
      throw new CliError(
        "PASSPHRASE_DIFFERS",
        EXIT.key,
        "these were two different passphrases",
        "nothing was written: try again",
      );
    }
    return first;
  }

  private said(): string | undefined {
    if (this.passphraseFile === undefined) return this.io.env[PASSPHRASE_VARIABLE];
    try {
      // An editor ends the last line.
      return readFileSync(this.passphraseFile, "utf8").replace(/\r?\n$/, "");
    } catch (cause) {
      const message = `the passphrase file can't be read: ${this.passphraseFile}`;
      throw usage(message, "name another with --passphrase-file", cause);
    }
  }
}
