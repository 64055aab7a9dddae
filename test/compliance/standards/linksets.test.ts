import { chooseLink, type LinkContext, linksetJson, wantsLinkset } from "@touchmark/standards";
import { expect, test } from "vitest";
import { hasPassportSchemas, readOutside, schemaErrors } from "../../support/passport-schemas.ts";

function link(linkType: string, title: string, mediaType = "text/html", language?: string) {
  return { linkType, title, mediaType, language, href: `https://brand.example/${title}` };
}

const CONTEXTS: readonly LinkContext[] = [
  {
    anchor: "https://id.example/01/09521234000013/21/A",
    description: "A unit",
    links: [link("dpp", "page"), link("dpp", "credential", "application/vc+jwt")],
  },
  {
    anchor: "https://id.example/01/09521234000013",
    description: "A product",
    links: [
      link("pip", "english", "text/html", "en"),
      link("pip", "german", "text/html", "de"),
      link("pip", "swiss", "text/html", "de-CH"),
    ],
  },
];
const ANY = { linkType: undefined, accept: undefined, acceptLanguage: undefined };

test.each([
  [{}, "page"],
  [{ accept: "text/html,application/xml;q=0.9,*/*;q=0.8" }, "page"],
  [{ accept: "text/html;q=0.5, application/vc+jwt" }, "credential"],
  [{ accept: "application/*" }, "credential"],
  [{ accept: "application/vc+jwt;q=0, image/png" }, "page"],
  [{ linkType: "gs1:defaultLink" }, "page"],
  [{ linkType: "gs1:pip", acceptLanguage: "fr" }, "english"],
  [{ linkType: "https://gs1.org/voc/pip", acceptLanguage: "en;q=0.1, de-AT" }, "german"],
  [{ linkType: "https://ref.gs1.org/voc/pip", acceptLanguage: "de-CH, de;q=0.9" }, "swiss"],
  [{ linkType: "gs1:recipeInfo" }, undefined],
])("the request %j selects the link %s", (request, title) => {
  expect(chooseLink(CONTEXTS, { ...ANY, ...request })?.title).toBe(title);
});

test("a request gets the linkset only if it prefers it", () => {
  const requests = [
    { linkType: "linkset" },
    { linkType: "all" },
    { accept: "application/linkset+json" },
    { accept: "text/html, application/linkset+json;q=0.5" },
    { accept: "*/*" },
  ];
  expect(requests.map((it) => wantsLinkset({ ...ANY, ...it }))).toEqual([true, true, true, false, false]);
});

test.runIf(hasPassportSchemas())("a linkset validates against GS1's schema", () => {
  expect(schemaErrors("linkset", readOutside("digital-link/invalid-gs1-example.json"))).not.toEqual([]);
  expect(schemaErrors("linkset", linksetJson(CONTEXTS))).toEqual([]);
  const defaultLink = [{ href: "https://brand.example/page", title: "page" }];
  expect(linksetJson(CONTEXTS)).toMatchObject({
    linkset: [{ "https://ref.gs1.org/voc/defaultLink": defaultLink }, {}],
  });
});
