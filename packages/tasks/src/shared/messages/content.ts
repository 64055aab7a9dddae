/** The plaintext of messages. */
import { MESSAGE_BOX_BYTES_MAX, signedHeaderFields } from "@touchmark/api";
import {
  binary,
  boolean,
  digestSchema,
  list,
  optional,
  text,
  tuple,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";

export const MESSAGE_TEXT_BYTES_MAX = 4_000;
const SECRET_BYTES_MAX = 4_096;
export const SALT_BYTES = 32;
/** Leaves room in a box for the `age` header and the outer content. */
export const EVIDENCE_BYTES_MAX = MESSAGE_BOX_BYTES_MAX - 2_048;
export const EVIDENCE_ITEMS_MAX = 64;
const ORDER_KEYS_MAX = 128;

const line = text(1, 200);
const salt = binary(SALT_BYTES);
/** The codec has no fractions, so a measurement is decimal text. */
const measurement = where(text(1, 32), (it) => Number.isFinite(Number(it)) && Number(it) >= 0);

export const destinationFields = {
  town: line,
  /** ISO 3166-1 alpha-2 code. */
  country: where(text(2, 2), (it) => /^[A-Z]{2}$/.test(it)),
} as const;

export const addressFields = {
  address: tuple({
    name: line,
    /** It may have several lines. */
    street: line,
    /** Empty in a country without postcodes. */
    postcode: text(0, 32),
    ...destinationFields,
    phone: optional(text(1, 32)),
  }),
  salt,
} as const;

export const trackingLink = where(text(1, 500), (it) => /^https:\/\/\S+$/.test(it) && URL.canParse(it));

const trackingFields = {
  carrier: text(1, 64),
  number: text(0, 64),
  link: optional(trackingLink),
} as const;

/** A message with its plaintext, which anyone can verify against the author's registered key. */
const signedPlaintext = tuple({ ...signedHeaderFields, plaintext: binary(1, EVIDENCE_BYTES_MAX) });
export type SignedPlaintext = ValueOf<typeof signedPlaintext>;

export const messageBody = variant({
  text: [1, { text: text(1, MESSAGE_TEXT_BYTES_MAX) }],
  /** MS-9: with the digest of the rest of the address, the town can be checked against the order. */
  destination: [2, { ...destinationFields, rest: digestSchema }],
  address: [3, addressFields],
  tracking: [4, trackingFields],
  part: [
    5,
    {
      fileName: text(1, 255),
      unit: text(1, 16),
      size: list(measurement, 3, 3),
      volume: measurement,
      surface: measurement,
      isWatertight: boolean,
    },
  ],
  evidence: [6, { items: list(signedPlaintext, 1, EVIDENCE_ITEMS_MAX) }],
  secret: [7, { name: line, bytes: binary(0, SECRET_BYTES_MAX) }],
  orderKeys: [8, { secrets: list(binary(32), 1, ORDER_KEYS_MAX) }],
  /** For a topic whose header says everything. */
  none: [9, {}],
});
export type MessageBody = ValueOf<typeof messageBody>;

/** The salt keeps a node from guessing a short message from the digest in its header. */
export const messageContent = tuple({ salt, body: messageBody });
