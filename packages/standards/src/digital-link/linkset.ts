/** GS1 linksets (RFC 9264), and the choice of one link for a request. */
import type { Json } from "@touchmark/core";

export const LINKSET_MEDIA_TYPE = "application/linkset+json";
export const GS1_VOCABULARY = "https://ref.gs1.org/voc/";
/** Clients name the vocabulary with a prefix, or with its current or an earlier address. */
const VOCABULARY_PREFIX = /^(?:gs1:|https?:\/\/(?:www\.|ref\.)?gs1\.org\/voc\/)/;
const PREFERENCES_MAX = 32;

export interface Link {
  /** A term of the GS1 Web Vocabulary, such as `pip`. */
  readonly linkType: string;
  readonly href: string;
  readonly title: string;
  readonly mediaType: string;
  readonly language?: string | undefined;
}

/** The links of one unit, batch or product. The first link is its default. */
export interface LinkContext {
  readonly anchor: string;
  readonly description: string;
  readonly links: readonly [Link, ...Link[]];
}

export interface LinkRequest {
  /** The `linkType` query parameter, and the Accept and Accept-Language headers. */
  readonly linkType: string | undefined;
  readonly accept: string | undefined;
  readonly acceptLanguage: string | undefined;
}

export function linksetJson(contexts: readonly LinkContext[]): Json {
  const linkset = contexts.map(({ anchor, description, links }) => {
    const [{ href, title }] = links;
    const byType = [...Map.groupBy(links, (it) => GS1_VOCABULARY + it.linkType)];
    return {
      anchor,
      itemDescription: description,
      [`${GS1_VOCABULARY}defaultLink`]: [{ href, title }],
      ...Object.fromEntries(byType.map(([type, group]) => [type, group.map(targetJson)])),
    };
  });
  return { linkset };
}

function targetJson({ href, title, mediaType, language }: Link): Json {
  return { href, title, type: mediaType, ...(language !== undefined && { hreflang: [language] }) };
}

/** The values of an Accept or Accept-Language header, most preferred first. Refused values are left out. */
function preferences(header: string | undefined): readonly string[] {
  return (header ?? "")
    .toLowerCase()
    .split(",", PREFERENCES_MAX)
    .map((item) => ({
      value: item.split(";")[0]?.trim() ?? "",
      weight: Number(/;\s*q=([\d.]+)/.exec(item)?.[1] ?? 1),
    }))
    .filter((it) => it.weight > 0)
    .sort((a, b) => b.weight - a.weight)
    .map((it) => it.value);
}

export function wantsLinkset({ linkType, accept }: LinkRequest): boolean {
  // Earlier versions of the resolver standard call it `all`.
  return linkType === "linkset" || linkType === "all" || preferences(accept)[0] === LINKSET_MEDIA_TYPE;
}

/** The links that pass the first test that any link passes, or all links. */
function narrow(links: readonly Link[], tests: readonly ((link: Link) => boolean)[]): readonly Link[] {
  const test = tests.find((it) => links.some(it));
  return test === undefined ? links : links.filter(test);
}

function matchesMediaRange(range: string, { mediaType }: Link): boolean {
  return range === "*/*" || range === mediaType || range === mediaType.replace(/\/.*/, "/*");
}

function languageTests(wanted: string): readonly ((link: Link) => boolean)[] {
  const primary = (tag: string | undefined) => tag?.toLowerCase().split("-")[0];
  return [(it) => it.language?.toLowerCase() === wanted, (it) => primary(it.language) === primary(wanted)];
}

/** `contexts` starts with the most specific one. Undefined if there is no link of the requested type. */
export function chooseLink(contexts: readonly LinkContext[], request: LinkRequest): Link | undefined {
  const requested = request.linkType?.replace(VOCABULARY_PREFIX, "");
  const type =
    requested === undefined || requested === "defaultLink" ? contexts[0]?.links[0].linkType : requested;
  const ofType = contexts.map(({ links }) => links.filter((it) => it.linkType === type));
  const byMediaType = narrow(
    ofType.find((it) => it.length > 0) ?? [],
    preferences(request.accept).map((range) => (link) => matchesMediaRange(range, link)),
  );
  return narrow(byMediaType, preferences(request.acceptLanguage).flatMap(languageTests))[0];
}
