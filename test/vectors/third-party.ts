import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { compressP256PublicKey, type SignatureAlgorithm, type SignedItem } from "@touchmark/core";
import { fromHex } from "./published.ts";
import type { SignatureCase, Source } from "./suite.ts";

/**
 * Third-party test vectors are not part of the repository. They are read from the directory in
 * TOUCHMARK_VECTORS, or from shared/vectors next to the repository.
 */
const DEFAULT_DIRECTORY = join(import.meta.dirname, "..", "..", "..", "shared", "vectors");

/**
 * Returns the vector directory, or undefined if the default one is absent. A directory set explicitly must
 * exist.
 */
export function findOutsideVectors(
  variable: string | undefined,
  fallback = DEFAULT_DIRECTORY,
): string | undefined {
  // An empty variable counts as unset.
  const named = variable || undefined;
  if (named !== undefined && !existsSync(named)) {
    throw new Error(`TOUCHMARK_VECTORS is set to ${named}, which does not exist`);
  }
  const directory = named ?? fallback;
  return existsSync(directory) ? directory : undefined;
}

type Json = Readonly<Record<string, unknown>>;

function isJson(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function object(value: unknown, what: string): Json {
  if (!isJson(value)) throw new Error(`${what} is not an object`);
  return value;
}

function list(value: unknown, what: string): readonly Json[] {
  if (!Array.isArray(value)) throw new Error(`${what} is not an array`);
  return value.map((entry) => object(entry, `an entry of ${what}`));
}

function text(value: unknown, what: string): string {
  if (typeof value !== "string") throw new Error(`${what} is not a string`);
  return value;
}

/**
 * Wycheproof's `acceptable` allows either result, so the implementations only have to agree with each other.
 */
function expectedFrom(result: string): boolean | undefined {
  switch (result) {
    case "valid":
      return true;
    case "invalid":
      return false;
    case "acceptable":
      return undefined;
    default:
      throw new Error(`unknown Wycheproof result: ${result}`);
  }
}

interface WycheproofFile {
  readonly file: string;
  readonly name: string;
  readonly algorithm: SignatureAlgorithm;
  readonly form: "raw" | "der";
}

const WYCHEPROOF: readonly WycheproofFile[] = [
  { file: "wycheproof-ed25519.json", name: "Wycheproof Ed25519", algorithm: "ed25519", form: "raw" },
  {
    file: "wycheproof-ecdsa-p256-sha256-der.json",
    name: "Wycheproof P-256 DER",
    algorithm: "p256",
    form: "der",
  },
  {
    file: "wycheproof-ecdsa-p256-sha256-p1363.json",
    name: "Wycheproof P-256 P1363",
    algorithm: "p256",
    form: "raw",
  },
];

function readGroupKey(group: Json, algorithm: SignatureAlgorithm): Uint8Array {
  const key = object(group["publicKey"], "publicKey");
  if (algorithm === "ed25519") return fromHex(text(key["pk"], "pk"));
  const compressed = compressP256PublicKey(fromHex(text(key["uncompressed"], "uncompressed")));
  if (compressed === undefined) throw new Error("a Wycheproof key is not on the curve");
  return compressed;
}

function readGroup(group: Json, { algorithm, form }: WycheproofFile): SignatureCase[] {
  const publicKey = readGroupKey(group, algorithm);
  return list(group["tests"], "tests").map((entry) => {
    const message = fromHex(text(entry["msg"], "msg"));
    const signature = fromHex(text(entry["sig"], "sig"));
    const item: SignedItem = { algorithm, publicKey, message, signature };
    const name = `tcId ${String(entry["tcId"])} ${text(entry["comment"], "comment")}`;
    return { name, item, form, expected: expectedFrom(text(entry["result"], "result")) };
  });
}

/** A missing file yields no cases, which `findUnread` reports. */
function readJson(directory: string, file: string): unknown {
  const path = join(directory, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : undefined;
}

export interface OutsideSource extends Source {
  /** The number of cases that the file declares, if any. */
  readonly declaredCount: number | undefined;
}

function readWycheproof(directory: string, file: WycheproofFile): OutsideSource {
  const parsed = readJson(directory, file.file);
  if (parsed === undefined) return { name: file.name, cases: [], declaredCount: undefined };
  const top = object(parsed, file.file);
  const cases = list(top["testGroups"], "testGroups").flatMap((group) => readGroup(group, file));
  return { name: file.name, cases, declaredCount: Number(top["numberOfTests"]) };
}

/**
 * The expected results for the twelve cases of "Taming the many EdDSAs" (2020), by index. W-21 and W-22
 * accept only case 3. Its key has mixed order, so it could not be registered (W-26).
 */
export const SPECCHECK_RESULTS: readonly { readonly accepts: boolean; readonly reason: string }[] = [
  { accepts: false, reason: "key and R of small order, S = 0" },
  { accepts: false, reason: "key of small order, R of mixed order" },
  { accepts: false, reason: "key of mixed order, R of small order" },
  { accepts: true, reason: "key and R of mixed order, the equation holds without the cofactor" },
  { accepts: false, reason: "key and R of mixed order, the equation holds with the cofactor only" },
  { accepts: false, reason: "key of mixed order, R of prime order, it holds with the cofactor only" },
  { accepts: false, reason: "S is from L to 2L" },
  { accepts: false, reason: "S is past 2L" },
  { accepts: false, reason: "R of small order and non-canonical; it holds where the canonical R is hashed" },
  { accepts: false, reason: "R of small order and non-canonical; it holds where R is hashed as sent" },
  {
    accepts: false,
    reason: "key of small order and non-canonical; it holds where the canonical key is hashed",
  },
  {
    accepts: false,
    reason: "key of small order and non-canonical; it holds where the key is hashed as sent",
  },
];

function readSpeccheck(directory: string): OutsideSource {
  const name = "speccheck Ed25519";
  const parsed = readJson(directory, "speccheck-ed25519.json");
  if (parsed === undefined) return { name, cases: [], declaredCount: SPECCHECK_RESULTS.length };
  const cases = list(parsed, name).map((entry, index): SignatureCase => {
    const result = SPECCHECK_RESULTS[index];
    return {
      name: `case ${index}: ${result?.reason ?? "not in the table"}`,
      item: {
        algorithm: "ed25519",
        publicKey: fromHex(text(entry["pub_key"], "pub_key")),
        message: fromHex(text(entry["message"], "message")),
        signature: fromHex(text(entry["signature"], "signature")),
      },
      form: "raw",
      expected: result?.accepts,
    };
  });
  return { name, cases, declaredCount: SPECCHECK_RESULTS.length };
}

export function readOutsideSources(directory: string): readonly OutsideSource[] {
  return [...WYCHEPROOF.map((file) => readWycheproof(directory, file)), readSpeccheck(directory)];
}

/** Lists the sources that yielded no cases, or fewer than they declare. */
export function findUnread(sources: readonly OutsideSource[]): readonly string[] {
  return sources
    .filter(({ cases, declaredCount }) => cases.length === 0 || cases.length !== declaredCount)
    .map(
      ({ name, cases, declaredCount }) =>
        `${name}: ${cases.length} cases of ${declaredCount ?? "an unknown number"}`,
    );
}
