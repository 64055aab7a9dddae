/**
 * The part of PKCS#11 that an Ed25519 key needs, called through the optional `koffi` package. The layout of
 * the structures is that of 64-bit Linux and macOS, where a CK_ULONG and a pointer both have eight bytes.
 */
import type { TypeObject } from "koffi";

type Koffi = typeof import("koffi");
type Argument = number | bigint | Uint8Array | BigUint64Array | object | null;

const WORD_BYTES = 8;
const SLOTS_MAX = 1_024;
const OUTPUT_BYTES_MAX = 256;
/** CK_TOKEN_INFO starts with the label, which is padded with spaces. */
const TOKEN_INFO = { bytes: 256, labelBytes: 32, flagsOffset: 96 } as const;

/** Each function's index in CK_FUNCTION_LIST, and its parameters: a number, a pointer, or attributes. */
const FUNCTIONS = {
  C_Initialize: [0, "pointer"],
  C_Finalize: [1, "pointer"],
  C_GetSlotList: [4, "number", "pointer", "pointer"],
  C_GetTokenInfo: [6, "number", "pointer"],
  C_OpenSession: [12, "number", "number", "pointer", "pointer", "pointer"],
  C_Login: [18, "number", "number", "pointer", "number"],
  C_CreateObject: [20, "number", "attributes", "number", "pointer"],
  C_GetAttributeValue: [24, "number", "number", "result", "number"],
  C_FindObjectsInit: [26, "number", "attributes", "number"],
  C_FindObjects: [27, "number", "pointer", "number", "pointer"],
  C_FindObjectsFinal: [28, "number"],
  C_SignInit: [42, "number", "pointer", "number"],
  C_Sign: [43, "number", "pointer", "number", "pointer", "pointer"],
  C_GenerateKeyPair: [
    59,
    "number",
    "pointer",
    "attributes",
    "number",
    "attributes",
    "number",
    "pointer",
    "pointer",
  ],
} as const;
type FunctionName = keyof typeof FUNCTIONS;

const ATTRIBUTES = {
  class: 0,
  token: 1,
  private: 2,
  label: 3,
  value: 0x11,
  keyType: 0x100,
  id: 0x102,
  sensitive: 0x103,
  decrypt: 0x105,
  unwrap: 0x107,
  sign: 0x108,
  verify: 0x10a,
  derive: 0x10c,
  extractable: 0x162,
  ecParams: 0x180,
  ecPoint: 0x181,
} as const;
type AttributeName = keyof typeof ATTRIBUTES;
export type Template = Readonly<Partial<Record<AttributeName, boolean | number | string | Uint8Array>>>;

const RETURN_CODES: Readonly<Record<number, string>> = {
  3: "CKR_SLOT_ID_INVALID",
  5: "CKR_GENERAL_ERROR",
  6: "CKR_FUNCTION_FAILED",
  19: "CKR_ATTRIBUTE_VALUE_INVALID",
  48: "CKR_DEVICE_ERROR",
  50: "CKR_DEVICE_REMOVED",
  112: "CKR_MECHANISM_INVALID",
  130: "CKR_OBJECT_HANDLE_INVALID",
  160: "CKR_PIN_INCORRECT",
  161: "CKR_PIN_INVALID",
  162: "CKR_PIN_LEN_RANGE",
  163: "CKR_PIN_EXPIRED",
  164: "CKR_PIN_LOCKED",
  179: "CKR_SESSION_HANDLE_INVALID",
  209: "CKR_TEMPLATE_INCONSISTENT",
  224: "CKR_TOKEN_NOT_PRESENT",
  256: "CKR_USER_ALREADY_LOGGED_IN",
  257: "CKR_USER_NOT_LOGGED_IN",
  400: "CKR_CRYPTOKI_NOT_INITIALIZED",
};

const CKF_OS_LOCKING_OK = 2;
const CKF_RW_SESSION = 2;
const CKF_SERIAL_SESSION = 4;
const CKF_USER_PIN_COUNT_LOW = 0x1_0000n;
const CKF_USER_PIN_FINAL_TRY = 0x2_0000n;
const CKU_USER = 1;
const CKM_EC_EDWARDS_KEY_PAIR_GEN = 0x1055;
const CKM_EDDSA = 0x1057;

export class Pkcs11Error extends Error {
  override readonly name = "Pkcs11Error";
  /** Such as CKR_PIN_INCORRECT. */
  readonly code: string;

  constructor(call: string, code: string) {
    super(`${call} returned ${code}`);
    this.code = code;
  }
}

export interface Token {
  readonly slot: bigint;
  readonly label: string;
  /** A wrong PIN has been entered since the last login. */
  readonly hasFailedLogin: boolean;
  /** One more wrong PIN locks the token. */
  readonly isFinalTry: boolean;
}

function words(...values: readonly number[]): BigUint64Array {
  return BigUint64Array.from(values, BigInt);
}

function bytesOf(value: boolean | number | string | Uint8Array): Uint8Array {
  if (typeof value === "boolean") return Uint8Array.of(Number(value));
  if (typeof value === "number") return new Uint8Array(words(value).buffer);
  return Buffer.from(value);
}

/** The two arguments with which a function takes a template. */
function attributesOf(template: Template): readonly [object, number] {
  const values: Readonly<Record<string, Template[AttributeName]>> = template;
  const list = Object.entries(ATTRIBUTES).flatMap(([name, type]) => {
    const value = values[name];
    return value === undefined ? [] : [{ type, value: bytesOf(value), length: bytesOf(value).length }];
  });
  return [list, list.length];
}

/** A vendor's library. Every call blocks the thread. */
export class Pkcs11 {
  private readonly functions = new Map<string, (...args: readonly Argument[]) => number | bigint>();
  /** koffi unloads a library when the last reference to it is collected. */
  private readonly getFunctionList: (list: unknown[]) => unknown;

  constructor(koffi: Koffi, path: string) {
    this.getFunctionList = koffi.load(path).func("unsigned long C_GetFunctionList(_Out_ void **list)");
    const list: unknown[] = [null];
    if (Number(this.getFunctionList(list)) !== 0) throw new Error("C_GetFunctionList failed");
    const attribute: TypeObject = koffi.struct({ type: "ulong", value: "void *", length: "ulong" });
    const attributes = koffi.pointer(attribute);
    const types = { number: "ulong", pointer: "void *", attributes, result: koffi.inout(attributes) };
    for (const [name, [index, ...parameters]] of Object.entries(FUNCTIONS)) {
      // The list starts with a version, which is padded to one word.
      const address = koffi.decode(list[0], WORD_BYTES * (1 + index), "void *");
      const prototype = koffi.proto(
        "ulong",
        parameters.map((it) => types[it]),
      );
      this.functions.set(name, koffi.decode(address, prototype));
    }
  }

  /** Closes all sessions, and connects to the HSM again. Many libraries need this after the HSM has restarted. */
  reset(): void {
    // This call fails if the library is not initialised yet.
    this.returnCodeOf("C_Finalize", null);
    this.call("C_Initialize", words(0, 0, 0, 0, CKF_OS_LOCKING_OK, 0));
  }

  tokens(): readonly Token[] {
    const slots = new BigUint64Array(SLOTS_MAX);
    const count = words(SLOTS_MAX);
    this.call("C_GetSlotList", 1, slots, count);
    return [...slots.subarray(0, Number(count[0]))].flatMap((slot) => {
      const info = Buffer.alloc(TOKEN_INFO.bytes);
      // A failed token in another slot must not make this one unusable.
      if (this.returnCodeOf("C_GetTokenInfo", slot, info) !== 0) return [];
      const flags = info.readBigUInt64LE(TOKEN_INFO.flagsOffset);
      return {
        slot,
        label: info.toString("utf8", 0, TOKEN_INFO.labelBytes).replace(/[ \0]+$/, ""),
        hasFailedLogin: (flags & CKF_USER_PIN_COUNT_LOW) !== 0n,
        isFinalTry: (flags & CKF_USER_PIN_FINAL_TRY) !== 0n,
      };
    });
  }

  /** Returns the session's handle. */
  logIn({ slot }: Token, pin: Uint8Array, isWritable: boolean): bigint {
    const session = words(0);
    this.call(
      "C_OpenSession",
      slot,
      CKF_SERIAL_SESSION | (isWritable ? CKF_RW_SESSION : 0),
      null,
      null,
      session,
    );
    const [handle = 0n] = session;
    const code = this.returnCodeOf("C_Login", handle, CKU_USER, pin, pin.length);
    if (RETURN_CODES[code] !== "CKR_USER_ALREADY_LOGGED_IN") check("C_Login", code);
    return handle;
  }

  /** Returns at most two objects, which is enough to detect an ambiguous template. */
  find(session: bigint, template: Template): readonly bigint[] {
    const objects = words(0, 0);
    const count = words(0);
    this.call("C_FindObjectsInit", session, ...attributesOf(template));
    this.call("C_FindObjects", session, objects, objects.length, count);
    this.call("C_FindObjectsFinal", session);
    return [...objects.subarray(0, Number(count[0]))];
  }

  attribute(session: bigint, object: bigint, name: AttributeName): Uint8Array {
    const value = new Uint8Array(new ArrayBuffer(OUTPUT_BYTES_MAX));
    const result = { type: ATTRIBUTES[name], value, length: value.length };
    this.call("C_GetAttributeValue", session, object, result, 1);
    return value.slice(0, Number(result.length));
  }

  create(session: bigint, template: Template): void {
    this.call("C_CreateObject", session, ...attributesOf(template), words(0));
  }

  generateKeyPair(session: bigint, publicKey: Template, privateKey: Template): void {
    const templates = [...attributesOf(publicKey), ...attributesOf(privateKey)];
    const mechanism = words(CKM_EC_EDWARDS_KEY_PAIR_GEN, 0, 0);
    this.call("C_GenerateKeyPair", session, mechanism, ...templates, words(0), words(0));
  }

  sign(session: bigint, key: bigint, message: Uint8Array): Uint8Array {
    const signature = new Uint8Array(OUTPUT_BYTES_MAX);
    const length = words(OUTPUT_BYTES_MAX);
    this.call("C_SignInit", session, words(CKM_EDDSA, 0, 0), key);
    this.call("C_Sign", session, message, message.length, signature, length);
    return signature.slice(0, Number(length[0]));
  }

  private returnCodeOf(name: FunctionName, ...args: readonly Argument[]): number {
    return Number(this.functions.get(name)?.(...args));
  }

  private call(name: FunctionName, ...args: readonly Argument[]): void {
    check(name, this.returnCodeOf(name, ...args));
  }
}

function check(name: FunctionName, code: number): void {
  if (code !== 0) throw new Pkcs11Error(name, RETURN_CODES[code] ?? `0x${code.toString(16)}`);
}

/** The operations of a library, which tests replace. */
export type Pkcs11Library = Pick<Pkcs11, keyof Pkcs11>;
