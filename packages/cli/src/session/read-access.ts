import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CHAIN_HEADER, type TokenResponse } from "@touchmark/api";
import {
  Api,
  ApiError,
  type Credentials,
  type Fetch,
  type TokenNeed,
  type UpgradePauseOptions,
} from "@touchmark/client";
import { nativeSignerOf, nodeFetch, unprivilegedOwnerOf, writeDurably } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import type { Io } from "../terminal/io.ts";
import type { KeyStore } from "./key-store.ts";

const API_KEY_VARIABLE = "TOUCHMARK_API_KEY";
const API_KEY = /^tmk_[0-9a-f]{64}$/;
const TOKEN = /^[0-9a-f]+$/;

export interface ReadAccessOptions {
  readonly io: Io;
  readonly home: string;
  readonly keys: KeyStore;
  readonly timeoutMs: number;
  readonly isJson: boolean;
  /** The value of --read-as or --as. */
  readonly as: string | undefined;
  readonly apiKeyFile: string | undefined;
  readonly isChannel: boolean;
}

/** Chooses the credentials with which a command reads, and caches tokens in the `tokens` directory. */
export class ReadAccess {
  private readonly options: ReadAccessOptions;
  private preferred: string | undefined;
  private showsPrivateData = false;

  constructor(options: ReadAccessOptions) {
    this.options = options;
  }

  /** Signs in with this local key unless --as names another. */
  prefer(name: string): void {
    if (this.options.keys.names().includes(name)) this.preferred = name;
  }

  /** For a command that prints less without sign-in. Others only look up public names and files. */
  warnIfAnonymous(): void {
    this.showsPrivateData = true;
  }

  /** Asks now for the passphrase that a later sign-in would need. Without a usable key, reads stay anonymous. */
  async unlockKey(): Promise<void> {
    if (this.hasApiKey) return;
    try {
      await this.options.keys.read(this.keyName());
    } catch (error) {
      if (!this.mayReadAnonymously(error)) throw error;
    }
  }

  get hasApiKey(): boolean {
    return this.apiKey() !== undefined;
  }

  /** An API key belongs to one node, so only the first node receives it. The others could use it themselves. */
  apisFor(urls: readonly string[], chainId: () => Promise<string | undefined>): readonly Api[] {
    const { timeoutMs, io } = this.options;
    const apiKey = this.apiKey();
    const fetch: Fetch = async (url, options) => {
      const expected = await chainId();
      return await nodeFetch(url, {
        ...options,
        headers: { ...options.headers, ...(expected && { [CHAIN_HEADER]: expected }) },
      });
    };
    return urls.map((url, index) => {
      const credentials: Credentials =
        apiKey !== undefined && index === 0 ? { apiKey } : { tokens: (need) => this.token(api, need) };
      const api: Api = new Api({
        url,
        timeoutMs,
        credentials,
        fetch,
        upgradePause: this.upgradePauseOf(url),
        onLaterVersion: io.onLaterVersion,
      });
      return api;
    });
  }

  /** N-377: a command that starts while the node restarts knows the reason from an earlier command. */
  private upgradePauseOf(url: string): UpgradePauseOptions {
    const { home, io } = this.options;
    const path = join(home, "upgrades", createHash("sha256").update(url).digest("hex"));
    const onChange = (dueAt: number | undefined) => {
      // N-597: root must create no file in another user's home.
      if (process.geteuid?.() === 0 && unprivilegedOwnerOf(home) !== undefined) return;
      try {
        if (dueAt === undefined) rmSync(path, { force: true });
        else writeDurably(path, `${dueAt}`);
      } catch {
        // With a read-only home, only a command that is already running waits.
      }
    };
    const saved = existsSync(path) ? Number(readFileSync(path, "utf8")) : undefined;
    return { dueAt: saved, onChange, signal: io.interrupted };
  }

  /** Signs in, even if a token is cached. */
  async signIn(api: Api, name: string): Promise<TokenResponse> {
    const signer = nativeSignerOf(await this.options.keys.read(name));
    const response = await api.signIn(signer);
    writeDurably(await this.tokenPath(api, name), bytesToHex(response.token));
    return response;
  }

  private apiKey(): string | undefined {
    const { io, as, apiKeyFile, isChannel } = this.options;
    if (apiKeyFile !== undefined) return checkApiKey(readApiKeyFile(apiKeyFile), apiKeyFile);
    // The variable holds the key of a main-chain node, which a channel's node must not learn.
    const variable = isChannel ? "" : (io.env[API_KEY_VARIABLE] ?? "");
    return variable === "" || as !== undefined ? undefined : checkApiKey(variable, API_KEY_VARIABLE);
  }

  private async token(api: Api, { isRequired, rejected }: TokenNeed): Promise<string | undefined> {
    try {
      const name = this.keyName();
      const path = await this.tokenPath(api, name);
      const cached = existsSync(path) ? readFileSync(path, "utf8") : "";
      if (TOKEN.test(cached) && cached !== rejected) return cached;
      return bytesToHex((await this.signIn(api, name)).token);
    } catch (error) {
      if (isRequired || !this.mayReadAnonymously(error)) throw error;
      if (this.showsPrivateData) this.warn(error instanceof CliError ? error.advice : `${error.message}`);
      return undefined;
    }
  }

  /** Public records stay readable without a usable key. A problem with the file of an --as key is an error. */
  private mayReadAnonymously(error: unknown): error is Error {
    if (error instanceof ApiError) return error.code === "SIGN_IN_DENIED";
    return error instanceof CliError && this.options.as === undefined;
  }

  private warn(advice: string): void {
    const { io, isJson } = this.options;
    const message = "Not signed in, so private records are left out.";
    // The advice can contain text from the node.
    const printable = advice.replaceAll(/\p{C}/gu, "\ufffd");
    io.err(
      isJson
        ? `${JSON.stringify({ warning: "NOT_SIGNED_IN", message, advice })}\n`
        : `${message} ${printable}\n`,
    );
  }

  private keyName(): string {
    const { as, keys, home } = this.options;
    const names = keys.namesAtStart();
    const name = as ?? this.preferred ?? (names.length === 1 ? names[0] : undefined);
    if (name !== undefined) return name;
    const advice =
      names.length === 0
        ? `There are no keys in ${home}. Pass --home with a participant's key, or an API key with --api-key-file.`
        : "Choose a key with --as NAME, or pass an API key with --api-key-file.";
    throw new CliError(
      "SIGN_IN_REQUIRED",
      EXIT.denied,
      "the node shows this only to signed-in callers",
      advice,
    );
  }

  /** The name depends on the node's URL, so a token is never sent to another node. */
  private async tokenPath({ url }: Api, name: string): Promise<string> {
    const { home, keys } = this.options;
    const digest = createHash("sha256").update(`${url} ${await keys.publicKey(name)}`);
    return join(home, "tokens", digest.digest("hex"));
  }
}

function readApiKeyFile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    throw usageError(`cannot read API key file ${path}`, "Check the path given to --api-key-file.", cause);
  }
}

/** Stops a wrong file, such as a secret key, from being sent to the node. */
function checkApiKey(text: string, source: string): string {
  if (API_KEY.test(text.trim())) return text.trim();
  throw usageError(
    `${source} does not contain an API key`,
    "Expected tmk_ and 64 hex digits, as printed by `touchmark node admin api-key issue NAME`.",
  );
}
