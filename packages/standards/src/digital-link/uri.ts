/** Writes GS1 Digital Link URIs whose primary key is a GTIN. */
import { pageUrl } from "@touchmark/client/light";
import { type DigitalLink, type SerialisedGtin, URI_CHARACTERS_MAX } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";

/** URL parsers remove these path segments, even if they are percent-encoded. */
const DOT_SEGMENT = /^\.\.?$/;
const UNIT_URL = /^(https?:\/\/[^\s?#]+?)(?:\/01\/\d{14}\/21\/[^/]+|\/p\/unit1\w+|#unit1\w+)$/;

function qualifier(identifier: string, value: string | undefined): string {
  if (value === undefined) return "";
  // GS1 also requires the encoding of the characters that `encodeURIComponent` keeps.
  const hex = (it: string) => `%${it.charCodeAt(0).toString(16).toUpperCase()}`;
  return `/${identifier}/${encodeURIComponent(value).replace(/[!'()*]/g, hex)}`;
}

export function digitalLinkPath({ gtin, batch, serial, token }: DigitalLink): string {
  const query = token === undefined ? "" : `?token=${encodeURIComponent(token)}`;
  return `/01/${gtin}${qualifier("10", batch)}${qualifier("21", serial)}${query}`;
}

/**
 * The address of a unit's passport, which is a Digital Link if the unit has a GTIN. `base` is the URL of
 * a resolver, a node or a static passport. A static passport is one file, so it cannot serve such paths.
 */
export function unitUrl(
  base: string,
  { id, gtin }: { readonly id: Id<"unit">; readonly gtin: SerialisedGtin | undefined },
): string {
  return labelUrl(base, idToText("unit", id), gtin);
}

/** Like `unitUrl`, for the token of a unit, piece or batch. */
export function labelUrl(base: string, token: string, gtin: DigitalLink | undefined): string {
  if (
    gtin === undefined ||
    base.endsWith(".html") ||
    [gtin.batch, gtin.serial].some((it) => it && DOT_SEGMENT.test(it))
  ) {
    return pageUrl(base, token);
  }
  return base.replace(/\/$/, "") + digitalLinkPath({ ...gtin, token });
}

/** The `base` of an address from `unitUrl`. */
export function baseUrlOf(url: string): string | undefined {
  return url.length <= URI_CHARACTERS_MAX ? UNIT_URL.exec(url)?.[1] : undefined;
}
