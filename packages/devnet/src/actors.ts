import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError } from "@touchmark/client";
import { bytesSource, type FileInput } from "@touchmark/client/files";
import { newKey } from "@touchmark/client/keys";
import { type TrustPoint, trustGenesis } from "@touchmark/client/light";
import { Journal, NATIVE_CRYPTO, nativeSignerOf, readKeyFile, writeKeyFile } from "@touchmark/client/native";
import { equalBytes, type Id, idFromText, isRejection, type SecretKey, type Signer } from "@touchmark/core";
import { acceptAnyTerms, memoryStore, TaskClient } from "@touchmark/tasks";
import type { Devnet } from "./devnet-home.ts";
import { BUSY_HOST_TIMEOUT_MS, nodeApi } from "./node-api.ts";

/** Runs public tasks as a devnet's participants, with verified submissions and without confirmation. */
export class Actors {
  readonly devnet: Devnet;
  readonly trusted: TrustPoint;
  readonly signal: AbortSignal;
  private readonly store = memoryStore();
  private readonly clients = new Map<string, Promise<TaskClient>>();

  constructor(devnet: Devnet, signal: AbortSignal) {
    this.devnet = devnet;
    this.signal = signal;
    this.trusted = trustGenesis(
      JSON.parse(readFileSync(join(devnet.directory, "genesis.json"), "utf8")),
      NATIVE_CRYPTO,
    );
  }

  account(name: string): Id<"acct"> {
    return accountId(this.devnet.accounts[name] ?? name);
  }

  /** The key with this name, which is created if necessary. */
  async signer(name: string): Promise<Signer> {
    return nativeSignerOf(await this.secret(name));
  }

  async secret(name: string): Promise<SecretKey> {
    const path = join(this.devnet.directory, "keys", `${name}.json`);
    if (!existsSync(path)) await writeKeyFile(path, newKey(), undefined);
    return await readKeyFile(path, () => Promise.resolve(""));
  }

  deleteKey(name: string): void {
    rmSync(join(this.devnet.directory, "keys", `${name}.json`), { force: true });
    for (let node = 0; node < this.devnet.validators; node++) this.clients.delete(`${name} ${node}`);
  }

  /** A participant's client. It reads from the given node, and submits there first. */
  as(name: string, node = 0): Promise<TaskClient> {
    return this.clients.getOrInsertComputed(`${name} ${node}`, () => this.connect(name, node));
  }

  /** A client for one step that executes once in the devnet's life. Repeating it returns the same result. */
  async once(name: string, step: string): Promise<TaskClient> {
    const store = Journal.unattendedStore(join(this.devnet.directory, "setup"));
    return new TaskClient({ ...(await this.as(name)).options, store, idempotencyKey: step });
  }

  /** The key of a printer, whose name ends with "printer". */
  private async printerKey(publicKey: Uint8Array): Promise<Signer | undefined> {
    const files = readdirSync(join(this.devnet.directory, "keys")).filter((it) =>
      it.endsWith("printer.json"),
    );
    const signers = await Promise.all(files.map((it) => this.signer(basename(it, ".json"))));
    return signers.find((it) => equalBytes(it.publicKey, publicKey));
  }

  private async connect(name: string, node: number): Promise<TaskClient> {
    const { devnet, trusted, signal, store } = this;
    const key = await this.signer(name);
    const credentials = devnet.access === "members" ? { signer: key } : undefined;
    const apis = Array.from({ length: devnet.validators }, (_, offset) =>
      nodeApi(devnet, (node + offset) % devnet.validators, credentials),
    );
    const localKey = (publicKey: Uint8Array) => this.printerKey(publicKey);
    return new TaskClient({
      apis,
      // Each step of a demo needs the result of the previous one, which another participant has sent.
      readsFromFirstNode: true,
      trusted,
      key,
      localKey,
      signal,
      store,
      crypto: NATIVE_CRYPTO,
      preview: false,
      confirm: acceptAnyTerms,
      timeoutMs: BUSY_HOST_TIMEOUT_MS,
    });
  }
}

export function sampleFile(name: string, text: string): FileInput {
  return { name, source: bytesSource(new TextEncoder().encode(text)) };
}

export function accountId(text: string): Id<"acct"> {
  const id = idFromText("acct", text);
  if (!isRejection(id)) return id;
  throw new InputError(`invalid id ${JSON.stringify(text)}`, "Expected an id that starts with acct1.");
}
