import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { assert, fromJson, isRejection, list, text, toJson, tuple, type ValueOf } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { API_KEY_PREFIX, apiKeyDigest } from "@touchmark/services/access/authenticator";

const API_KEYS_MAX = 256;
const KEY_BYTES = 32;
const NAME_BYTES_MAX = 64;
const DIGEST_CHARACTERS = 64;
const TIME_CHARACTERS_MAX = 32;

const apiKeyName = text(1, NAME_BYTES_MAX);
const storedKey = tuple({
  name: apiKeyName,
  digest: text(DIGEST_CHARACTERS, DIGEST_CHARACTERS),
  issuedAt: text(1, TIME_CHARACTERS_MAX),
});
type StoredKey = ValueOf<typeof storedKey>;
const fileSchema = list(storedKey, 0, API_KEYS_MAX);

/** The admin requests for API keys, for `adminRequest`. */
export const API_KEY_REQUESTS = {
  apiKeyIssue: [10, { name: apiKeyName }],
  apiKeyList: [11, {}],
  apiKeyRevoke: [12, { name: apiKeyName }],
} as const;

export type ApiKeyRequest =
  { readonly kind: "apiKeyList" } | { readonly kind: "apiKeyIssue" | "apiKeyRevoke"; readonly name: string };

type ApiKeyResult =
  | { readonly ok: false; readonly message: string }
  | { readonly ok: true; readonly apiKey?: string; readonly items?: readonly Omit<StoredKey, "digest">[] };

/** N-169: The API keys of this node's operator. The file holds only their digests. */
export class ApiKeyStore {
  private readonly path: string;
  private keys: readonly StoredKey[];

  constructor(path: string) {
    this.path = path;
    this.keys = existsSync(path) ? readKeys(path) : [];
  }

  get digests(): readonly string[] {
    return this.keys.map((it) => it.digest);
  }

  /** A change is on disk when this returns. A new key is returned once and cannot be read again. */
  execute(request: ApiKeyRequest): ApiKeyResult {
    const { keys } = this;
    if (request.kind === "apiKeyList") {
      return { ok: true, items: keys.map((it) => ({ name: it.name, issuedAt: it.issuedAt })) };
    }

    const { name } = request;
    const exists = keys.some((it) => it.name === name);
    if (request.kind === "apiKeyRevoke") {
      if (!exists) return { ok: false, message: `No API key is named ${name}.` };
      this.save(keys.filter((it) => it.name !== name));
      return { ok: true };
    }

    if (exists) {
      return { ok: false, message: `An API key named ${name} already exists. Choose another name.` };
    }
    if (keys.length >= API_KEYS_MAX) {
      return { ok: false, message: `The node already has ${API_KEYS_MAX} API keys. Revoke one first.` };
    }

    const apiKey = `${API_KEY_PREFIX}${randomBytes(KEY_BYTES).toHex()}`;
    this.save([...keys, { name, digest: apiKeyDigest(apiKey), issuedAt: new Date().toISOString() }]);
    return { ok: true, apiKey };
  }

  private save(keys: readonly StoredKey[]): void {
    try {
      writePrivateFile(this.path, `${JSON.stringify(toJson(fileSchema, keys), undefined, 2)}\n`);
    } catch (cause) {
      throw new NodeError("HOME_IO", { at: this.path, cause });
    }
    this.keys = keys;
  }
}

/** Issues the first key of a new home, whose node is not running yet. */
export function issueOperatorKey(home: string, file: string): void {
  const result = new ApiKeyStore(homePaths(home).apiKeys).execute({ kind: "apiKeyIssue", name: "operator" });
  assert(result.ok, "a new home has no API keys");
  try {
    writePrivateFile(file, `${result.apiKey}\n`);
  } catch (cause) {
    throw new NodeError("HOME_IO", { at: file, cause });
  }
}

function readKeys(path: string): readonly StoredKey[] {
  let json: unknown;
  try {
    json = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new NodeError("API_KEYS_INVALID", { at: path, cause });
  }
  const keys = fromJson(fileSchema, json);
  if (isRejection(keys)) throw new NodeError("API_KEYS_INVALID", { at: path, detail: `${keys}` });
  return keys;
}
