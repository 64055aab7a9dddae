/** Parses GS1 Digital Link URIs whose primary key is a GTIN. */

import { isGs1Text, normalizeGtin } from "@touchmark/state";
import { InputError } from "../errors.ts";

export interface DigitalLink {
  /** 14 digits. */
  readonly gtin: string;
  readonly batch?: string | undefined;
  readonly serial?: string | undefined;
  /** N-871: the unit's id, which only its label has. */
  readonly token?: string | undefined;
}

export type SerialisedGtin = DigitalLink & { readonly serial: string };

export const URI_CHARACTERS_MAX = 2_048;
/** The optional qualifiers are the variant (22), the batch (10) and the serial number (21), in this order. */
const PATH = /^\/01\/([^/]+)(?:\/22\/([^/]+))?(?:\/10\/([^/]+))?(?:\/21\/([^/]+))?\/?$/;
/** A Digital Link may have any host and path before the GTIN. */
const PATH_IN_URI = /\/01\/\d{8,14}(?:[/?][^#]*|$)/;

function invalid(message: string): InputError {
  return new InputError(
    message,
    "Use /01/GTIN, followed by any of /22/VARIANT, /10/BATCH and /21/SERIAL in that order.",
    "DIGITAL_LINK_INVALID",
  );
}

function decodeQualifier(name: string, segment: string | undefined): string | undefined {
  if (segment === undefined) return undefined;
  const isEncoded = /^(?:[^%]|%[0-7][\da-f])*$/i.test(segment);
  const value = isEncoded ? decodeURIComponent(segment) : "";
  if (isGs1Text(value)) return value;
  throw invalid(`the ${name} must be 1 to 20 characters of the GS1 character set`);
}

/** Parses a path and its query. Throws an `InputError` if it is invalid. */
export function parseDigitalLinkPath(url: string): DigitalLink {
  const [path = "", query] = url.split("?");
  const [, digits, variant, batch, serial] = (path.length <= URI_CHARACTERS_MAX && PATH.exec(path)) || [];
  if (digits === undefined) throw invalid("the path is not a supported GS1 Digital Link");
  const gtin = normalizeGtin(digits);
  if (gtin === undefined) {
    throw invalid("the GTIN must have 8, 12, 13 or 14 digits and a correct check digit");
  }
  // The ledger has no variants, so a valid one is ignored.
  decodeQualifier("variant", variant);
  return {
    gtin,
    batch: decodeQualifier("batch number", batch),
    serial: decodeQualifier("serial number", serial),
    token: new URLSearchParams(query).get("token") ?? undefined,
  };
}

/** The contents of a scanned or pasted Digital Link. Undefined for any other text. */
export function digitalLinkIn(text: string): DigitalLink | undefined {
  const [path] = PATH_IN_URI.exec(text.trim()) ?? [];
  if (path === undefined) return undefined;
  try {
    return parseDigitalLinkPath(path);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
