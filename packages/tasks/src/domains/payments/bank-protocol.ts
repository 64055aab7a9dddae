/** The messages between a client and an issuer's server, and the identifiers that appear in bank transfers. */
import {
  Amount,
  binary,
  bytesToHex,
  type Digest,
  digestSchema,
  encode,
  hexToBytes,
  ID_BYTES,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  portableHasher,
  SIGNATURE_BYTES,
  text,
  toId,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  compact,
  HOLDER_NAME_MAX,
  parseCreditorReference,
  withCheckDigits,
} from "@touchmark/standards/bank-identifiers";
import { chainDigest, choice, currencyCode, KEY_FINGERPRINT_BYTES, publicKey } from "@touchmark/state";
import { sessionProof } from "../../records/session-proofs.ts";

/** Crockford's Base32, which has no letters that look like digits. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const PAYMENT_ID_LENGTH = 32;
/** 100 bits of the account's id, so nobody can find a second account with the same reference. */
const REFERENCE_LENGTH = 20;
const PAYMENT_ID = new RegExp(`^[${ALPHABET}]{${PAYMENT_ID_LENGTH}}$`);
const REFERENCES = new RegExp(`(?=(RF\\d\\d[${ALPHABET}]{${REFERENCE_LENGTH}}))`, "g");
const NEW_KEY = new RegExp(`NEWKEY([0-9A-F]{${2 * KEY_FINGERPRINT_BYTES}})`);

function base32Of(id: Uint8Array): string {
  const digits = BigInt(`0x${bytesToHex(id)}`).toString(ALPHABET.length);
  return [...digits.padStart(PAYMENT_ID_LENGTH, "0")]
    .map((it) => ALPHABET.charAt(Number.parseInt(it, ALPHABET.length)))
    .join("");
}

/** The hold's id in 32 characters. ISO 20022 allows 35, which is too few for the usual form. */
export function paymentIdOf(hold: Id<"hold">): string {
  return base32Of(hold);
}

export function holdOfPayment(paymentId: string): Id<"hold"> | undefined {
  if (!PAYMENT_ID.test(paymentId)) return undefined;
  const radix = BigInt(ALPHABET.length);
  const value = [...paymentId].reduce((sum, it) => sum * radix + BigInt(ALPHABET.indexOf(it)), 0n);
  const bytes = hexToBytes(value.toString(16).padStart(2 * ID_BYTES, "0"));
  return bytes && toId("hold", bytes);
}

/** A participant's ISO 11649 reference. It follows from the id, so it survives the loss of the server's database. */
export function payInReference(account: Id<"acct">): string {
  return withCheckDigits("RF", base32Of(account).slice(0, REFERENCE_LENGTH));
}

/** The distinct pay-in references with valid check digits in the texts of a transfer. */
export function findPayInReferences(texts: readonly string[]): readonly string[] {
  const candidates = texts.flatMap((it) => [...compact(it).matchAll(REFERENCES)]);
  return [...new Set(candidates.flatMap(([, it = ""]) => parseCreditorReference(it) ?? []))];
}

/** I-28: the text of a transfer by which a customer confirms a new key. */
export function recoveryTransferText(account: Id<"acct">, key: Uint8Array): string {
  return `${payInReference(account)} NEW KEY ${bytesToHex(key.subarray(0, KEY_FINGERPRINT_BYTES))}`;
}

export function findKeyFingerprint(transferText: string): Uint8Array | undefined {
  const [, digits] = NEW_KEY.exec(compact(transferText)) ?? [];
  return digits === undefined ? undefined : hexToBytes(digits.toLowerCase());
}

export const BANK_PATHS = {
  payIn: "/bank/pay-in",
  activity: "/bank/activity",
  payouts: "/bank/payouts",
} as const;

const IBAN_MAX = 34;
const BIC_MAX = 11;
const URL_MAX = 200;
const UTF8_BYTES_PER_CHARACTER = 3;
const accountFields = {
  holder: text(1, UTF8_BYTES_PER_CHARACTER * HOLDER_NAME_MAX),
  iban: text(1, IBAN_MAX),
} as const;
const acct = idSchema("acct");
const signature = binary(SIGNATURE_BYTES);

function digestOf(chainId: string, type: string, bytes: Uint8Array): Digest {
  return chainDigest({ chainId, hasher: portableHasher }, type, bytes);
}

export const payInRequest = tuple({ account: acct, currency: currencyCode });

const payInDetails = tuple({
  account: acct,
  currency: currencyCode,
  ...accountFields,
  bic: optional(text(1, BIC_MAX)),
  reference: text(1, IBAN_MAX),
  /** The issuer may change banks, so old details must not be replayed for ever. */
  until: Nanos.schema,
  /** The address of a test bank, if the account is not a real one. */
  testBank: optional(text(1, URL_MAX)),
});
export type PayInDetails = ValueOf<typeof payInDetails>;
export const signedPayInDetails = tuple({ details: payInDetails, signature, session: sessionProof });

export function payInDigest(chainId: string, details: PayInDetails): Digest {
  return digestOf(chainId, "bank-pay-in", encode(payInDetails, details));
}

const payout = tuple({ salt: digestSchema, ...accountFields });
export type Payout = ValueOf<typeof payout>;

/** BK-3: all that the ledger learns about the bank account of a withdrawal. */
export function payoutDigest(chainId: string, value: Payout): Digest {
  return digestOf(chainId, "bank-payout", encode(payout, value));
}

/** Without `payout`, it asks for the sender's activity. With it, it tells the server where a withdrawal goes. */
const bankRequest = tuple({ currency: currencyCode, time: Nanos.schema, payout: optional(payout) });
export type BankRequest = ValueOf<typeof bankRequest>;
/** `key` is the participant's, or that of a session that may read. */
export const signedBankRequest = tuple({ request: bankRequest, key: publicKey, signature });

export function bankRequestDigest(chainId: string, request: BankRequest): Digest {
  return digestOf(chainId, "bank-request", encode(bankRequest, request));
}

export const payoutResponse = tuple({ payout: digestSchema });

export const ACTIVITY_ITEMS_MAX = 50;
export const WITHDRAWAL_STATUSES = ["requested", "sent", "paid", "refunded", "returned"] as const;
export type WithdrawalStatus = (typeof WITHDRAWAL_STATUSES)[number];

export const bankActivity = tuple({
  /** The transfers that the bank has announced or booked, and that are not in the balance yet. */
  incoming: list(Amount.schema, 0, ACTIVITY_ITEMS_MAX),
  /** The latest first. */
  withdrawals: list(
    tuple({
      hold: idSchema("hold"),
      amount: Amount.schema,
      requestedAt: Nanos.schema,
      status: choice(WITHDRAWAL_STATUSES),
    }),
    0,
    ACTIVITY_ITEMS_MAX,
  ),
});
export type BankActivity = ValueOf<typeof bankActivity>;
