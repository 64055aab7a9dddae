/** The `passports` section of the configuration file. */
import type { ConfigSection } from "@touchmark/client";
import { didDocumentUrl, didOfUrl, type Link, type MakerAddress } from "@touchmark/standards";
import { normalizeGtin } from "@touchmark/state";
import type { ServerSettings } from "../server/settings.ts";

export interface PassportsConfig {
  readonly did: string;
  /** The organisation's postal address. Without it there are no nameplates. */
  readonly address: MakerAddress | undefined;
  /** The links of whole products, by GTIN-14. */
  readonly productLinks: ReadonlyMap<string, readonly Link[]>;
}

function matching(pattern: RegExp): (text: string) => string | undefined {
  return (text) => (pattern.test(text) ? text : undefined);
}

function readAddress(section: ConfigSection): MakerAddress {
  const read = (key: string) => section.text(key) ?? section.missing(key);
  return { street: read("street"), postcode: read("postcode"), city: read("city") };
}

function readLink(section: ConfigSection): Link & { readonly gtin: string } {
  const required = (key: string, expected: string, parse: (text: string) => string | undefined) =>
    section.parsed(key, expected, parse) ?? section.missing(key);
  return {
    gtin: required("gtin", "a GTIN with a correct check digit", normalizeGtin),
    linkType: required(
      "type",
      "a GS1 link type such as pip or instructions",
      matching(/^(?!defaultLink|linkset$|all$)[a-z][A-Za-z]+$/),
    ),
    href: required("url", "an http:// or https:// URL", (it) =>
      /^https?:\/\//.test(it) ? URL.parse(it)?.href : undefined,
    ),
    title: section.text("title") ?? section.missing("title"),
    mediaType:
      section.parsed("media-type", "a type such as application/pdf", matching(/^[a-z]+\/[-+.a-z\d]+$/)) ??
      "text/html",
    language: section.parsed("language", "a tag such as de or de-CH", matching(/^[a-z]{2}(?:-[A-Z]{2})?$/)),
  };
}

export function readPassportsConfig(config: ConfigSection, { publicUrl }: ServerSettings): PassportsConfig {
  const did = config.parsed("did", "a DID such as did:web:brand.example", (it) => didDocumentUrl(it) && it);
  return {
    did: did ?? didOfUrl(publicUrl),
    address: config.has("address") ? readAddress(config.section("address")) : undefined,
    productLinks: Map.groupBy(config.sections("links").map(readLink), (it) => it.gtin),
  };
}
