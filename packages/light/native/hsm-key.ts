/** N-570: An Ed25519 key in a PKCS#11 token. */
import { createHash } from "node:crypto";
import { accessSync, constants, existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { concatBytes, equalBytes, type SecretKey, type Signer, utf8ToBytes } from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { type KeyFileCode, KeyFileError } from "./files.ts";
import { Pkcs11, Pkcs11Error, type Pkcs11Library, type Template, type Token } from "./pkcs11.ts";

export interface HsmLocation {
  /** The path of the vendor's PKCS#11 library. */
  readonly module: string;
  readonly token: string;
  /** The label of the key in the token. */
  readonly label: string;
}

const CKO_PUBLIC_KEY = 2;
const CKO_PRIVATE_KEY = 3;
const CKK_EC_EDWARDS = 0x40;
/** 1.3.101.112 in DER. */
const ED25519_OID = Uint8Array.of(6, 3, 0x2b, 0x65, 0x70);
const PUBLIC_KEY_BYTES = 32;
const OCTET_STRING_HEADER = Uint8Array.of(4, PUBLIC_KEY_BYTES);
/** Everything else that a validator signs is a 32-byte digest, so this signature has no other use. */
const PROBE = utf8ToBytes("touchmark key check");

export async function loadPkcs11(module: string): Promise<Pkcs11Library> {
  const isSupported = process.platform !== "win32" && ["x64", "arm64"].includes(process.arch);
  const koffi = isSupported ? await import("koffi").catch(() => undefined) : undefined;
  if (koffi === undefined) throw new KeyFileError("HSM_SUPPORT_MISSING", { path: module });
  try {
    return new Pkcs11(koffi, module);
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : undefined;
    throw new KeyFileError("HSM_MODULE", { path: module, detail, cause });
  }
}

/** Throws if the signer cannot sign now. */
export function probeSigner(signer: Signer): Uint8Array {
  return signer.sign(PROBE);
}

/**
 * N-571: Remembers that the token has rejected a key file's PIN, because a few more attempts would lock the
 * token. The marker is a file beside the key file, so that it outlives a process that a supervisor restarts.
 */
export class PinGuard {
  private readonly path: string;
  /** A new key file at the same path has another fingerprint, so an old marker does not apply to it. */
  private readonly fingerprint: string;
  private wasRejected = false;

  constructor(keyFile: string, contents: string) {
    this.path = `${keyFile}.pin-rejected`;
    this.fingerprint = createHash("sha256").update(contents).digest("hex");
  }

  allows(token: Token): boolean {
    if (this.wasRejected) return false;
    // Without a marker, only the token can show that an earlier process has failed.
    if (!this.isWritable) return !token.hasFailedLogin;
    return !existsSync(this.path) || readFileSync(this.path, "utf8") !== this.fingerprint;
  }

  recordRejection(): void {
    this.wasRejected = true;
    if (this.isWritable) writeFileSync(this.path, this.fingerprint, { flush: true });
  }

  private get isWritable(): boolean {
    try {
      accessSync(dirname(this.path), constants.W_OK);
      return true;
    } catch {
      return false;
    }
  }
}

export interface HsmAccess {
  readonly library: Pkcs11Library;
  readonly location: HsmLocation;
  readonly pin: Uint8Array;
  /** Undefined for a PIN that the operator has just supplied. */
  readonly guard: PinGuard | undefined;
}

function failure(code: KeyFileCode, { token, label }: HsmLocation, detail?: string): KeyFileError {
  return new KeyFileError(code, { path: `key "${label}" in token "${token}"`, detail });
}

function withHsmErrors<T>({ location }: HsmAccess, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw error instanceof Pkcs11Error ? failure("HSM_UNAVAILABLE", location, error.message) : error;
  }
}

function logIn({ library, location, pin, guard }: HsmAccess, isWritable: boolean): bigint {
  library.reset();
  const tokens = library.tokens();
  const [token, other] = tokens.filter((it) => it.label === location.token);
  if (token === undefined || other !== undefined) {
    const labels = tokens.flatMap((it) => (it.label === "" ? [] : `"${it.label}"`)).join(", ");
    throw failure(
      "HSM_UNAVAILABLE",
      location,
      `expected one token with this label, found ${labels || "no token"}`,
    );
  }
  if (token.isFinalTry) throw failure("HSM_PIN_FINAL_TRY", location);
  if (guard?.allows(token) === false) throw failure("HSM_PIN", location, "the PIN was not tried again");
  try {
    return library.logIn(token, pin, isWritable);
  } catch (error) {
    if (!(error instanceof Pkcs11Error && error.code.startsWith("CKR_PIN_"))) throw error;
    guard?.recordRejection();
    throw failure("HSM_PIN", location, error.code);
  }
}

function findKey({ library, location }: HsmAccess, session: bigint, objectClass: number): bigint {
  const [key, other] = library.find(session, {
    class: objectClass,
    keyType: CKK_EC_EDWARDS,
    label: location.label,
  });
  if (key === undefined || other !== undefined) throw failure("HSM_KEY_MISSING", location);
  return key;
}

export class HsmSigner implements Signer {
  readonly algorithm = "ed25519";
  readonly publicKey: Uint8Array;
  private readonly access: HsmAccess;
  private handles: { readonly session: bigint; readonly key: bigint } | undefined;

  /** Throws unless the token holds the private key of `publicKey`. */
  constructor(access: HsmAccess, publicKey: Uint8Array) {
    this.access = access;
    this.publicKey = publicKey;
    probeSigner(this);
  }

  /** N-572: If the session is lost, logs in again and retries once. */
  sign(message: Uint8Array): Uint8Array {
    const signOnce = () => withHsmErrors(this.access, () => this.signAndVerify(message));
    if (this.handles === undefined) return signOnce();
    try {
      return signOnce();
    } catch (error) {
      if (!(error instanceof KeyFileError)) throw error;
      return signOnce();
    }
  }

  private signAndVerify(message: Uint8Array): Uint8Array {
    const { access, algorithm, publicKey } = this;
    const session = this.handles?.session ?? logIn(access, false);
    const key = this.handles?.key ?? findKey(access, session, CKO_PRIVATE_KEY);
    // The handles are kept only if they produce a valid signature.
    this.handles = undefined;
    const signature = access.library.sign(session, key, message);
    // Peers ban the sender of an invalid signature, and a faulty Ed25519 signature can reveal the key.
    if (!nativeVerifier.verify({ algorithm, publicKey, message, signature })) {
      throw failure("HSM_SIGNATURE", access.location);
    }
    this.handles = { session, key };
    return signature;
  }
}

/** Where a key comes from: the token generates it, already has it, or receives a copy. */
export type HsmKeyOrigin = "generate" | "existing" | SecretKey;

function createKey({ library, location }: HsmAccess, session: bigint, origin: "generate" | SecretKey): void {
  const { label } = location;
  if (library.find(session, { label }).length > 0) throw failure("HSM_KEY_EXISTS", location);

  const common: Template = { keyType: CKK_EC_EDWARDS, token: true, label, id: label };
  const publicKey: Template = { ...common, class: CKO_PUBLIC_KEY, verify: true, ecParams: ED25519_OID };
  const protection: Template = { private: true, sensitive: true, extractable: false };
  const uses: Template = { sign: true, decrypt: false, unwrap: false, derive: false };
  const privateKey: Template = { ...common, ...protection, ...uses, class: CKO_PRIVATE_KEY };

  if (origin === "generate") {
    library.generateKeyPair(session, publicKey, privateKey);
    return;
  }

  library.create(session, { ...privateKey, ecParams: ED25519_OID, value: origin.bytes });
  const ecPoint = concatBytes(OCTET_STRING_HEADER, nativeSigner(origin).publicKey);
  library.create(session, { ...publicKey, ecPoint });
}

/** Creates or finds the key, and checks that it signs. */
export function provisionHsmKey(access: HsmAccess, origin: HsmKeyOrigin): Signer {
  const publicKey = withHsmErrors(access, () => {
    const session = logIn(access, origin !== "existing");
    if (origin !== "existing") createKey(access, session, origin);
    const point = access.library.attribute(session, findKey(access, session, CKO_PUBLIC_KEY), "ecPoint");
    // Some tokens wrap the point in a DER octet string.
    const isWrapped = equalBytes(point.subarray(0, -PUBLIC_KEY_BYTES), OCTET_STRING_HEADER);
    return isWrapped ? point.slice(OCTET_STRING_HEADER.length) : point;
  });
  return new HsmSigner(access, publicKey);
}
