/** Resolves GS1 Digital Links with proven, anonymous reads. */
import { JSON_TYPE, textParameter } from "@touchmark/api";
import {
  findBatchByGtin,
  findCompanyPrefix,
  findLotByGtin,
  findUnitByGtin,
  NodePassportSource,
  parseDisclosureId,
  parsePassportSubject,
  passportUrl,
  subjectUrl,
} from "@touchmark/client/light";
import { type DigitalLink, parseDigitalLinkPath } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import {
  chooseLink,
  digitalLinkPath,
  GS1_VOCABULARY,
  LINKSET_MEDIA_TYPE,
  type LinkContext,
  linksetJson,
  wantsLinkset,
} from "@touchmark/standards";
import { isSscc } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import type { PassportsConfig } from "./config.ts";
import type { PassportDocuments } from "./documents.ts";
import { addPublicRoute } from "./public-route.ts";

const SSCC_PATH = /^\/00\/(\d{18})\/?(?:\?|$)/;
const LINKSET_CONTEXT = "https://ref.gs1.org/standards/resolver/linkset-context";
const JSON_LD_LINK = `<${LINKSET_CONTEXT}>; rel="http://www.w3.org/ns/json-ld#context"; type="application/ld+json"`;

/** The standard requires a redirect to pass on the request's query. The token is left out, because the target can be another company's site. */
function redirect({ request, reply }: Call, href: string): undefined {
  const target = new URL(href);
  const query = /\?(.*)/.exec(request.url)?.[1] ?? "";
  target.search = [target.search.slice(1), ...query.split("&").filter((it) => !it.startsWith("token="))]
    .filter((it) => it !== "")
    .join("&");
  reply.code(307).header("location", target.href);
}

const LINK = {
  summary: "Resolves a GS1 Digital Link, whose path can have several segments",
  query: { linkType: textParameter("A GS1 link type such as gs1:pip, or linkset.", /^/) },
  responses: { 200: [LINKSET_MEDIA_TYPE], 307: [] },
};
const RESOLVER = { summary: "GS1 resolver description", responses: { 200: [JSON_TYPE] } };
const PASSPORT = { summary: "Redirects to a passport", responses: { 307: [] } };

export class Resolver {
  private readonly server: ServerContext;
  private readonly config: PassportsConfig;
  private readonly documents: PassportDocuments;

  constructor(server: ServerContext, config: PassportsConfig, documents: PassportDocuments) {
    this.server = server;
    this.config = config;
    this.documents = documents;
  }

  addRoutes(): void {
    const { server } = this;
    const { publicUrl, nodeUrl } = server.settings;

    addPublicRoute(server, "/00/*", LINK, (call) => this.resolveSscc(call));
    addPublicRoute(server, "/01/*", LINK, (call) => this.resolve(call));
    addPublicRoute(server, "/.well-known/gs1resolver", RESOLVER, () => ({
      name: "Touchmark",
      resolverRoot: publicUrl,
      supportedPrimaryKeys: ["00", "01"],
      supportedLinkType: [{ namespace: GS1_VOCABULARY, prefix: "gs1:" }],
      linkTypeDefaultCanBeLinkset: false,
      jsonLdContextLocation: LINKSET_CONTEXT,
    }));

    // With this route, one address serves the labels of units with and without a GTIN.
    addPublicRoute(server, "/p/:id", PASSPORT, (call) => {
      const id = call.param("id");
      if (parsePassportSubject(id) === undefined && parseDisclosureId(id) === undefined) {
        throw new HttpError(
          400,
          "ID_INVALID",
          "The path must have the id of a unit, a piece, a batch, a seal or a disclosure.",
        );
      }
      return redirect(call, `${nodeUrl}/p/${id}`);
    });
  }

  /** Reads nothing, so neither the answer nor its timing shows whether the code is in use. */
  private resolveSscc(call: Call): unknown {
    const [, sscc = ""] = SSCC_PATH.exec(call.request.url) ?? [];
    if (!isSscc(sscc)) {
      throw new HttpError(
        400,
        "DIGITAL_LINK_INVALID",
        "Use /00/SSCC, with 18 digits and a correct check digit.",
      );
    }
    const { publicUrl } = this.server.settings;
    const anchor = `${publicUrl}/00/${sscc}`;
    const href = this.server.pageUrl(`/00/${sscc}`);
    const page = {
      linkType: "traceability",
      href,
      title: "Shipment",
      mediaType: "text/html",
      language: "en",
    };
    return this.answer(call, anchor, [{ anchor, description: `SSCC ${sscc}`, links: [page] }]);
  }

  private async resolve(call: Call): Promise<unknown> {
    // Fastify's decoded path cannot tell an encoded slash in a serial number from a separator.
    const link = parseDigitalLinkPath(call.request.url);
    return this.answer(call, this.uriOf(link), await this.contextsOf(call.client, link));
  }

  private answer(call: Call, uri: string, contexts: readonly LinkContext[]): unknown {
    const { request, reply, query } = call;
    const wanted = {
      linkType: query.get("linkType") ?? undefined,
      accept: request.headers.accept,
      acceptLanguage: request.headers["accept-language"],
    };

    const linksetLink = `<${uri}${uri.includes("?") ? "&" : "?"}linkType=linkset>; rel="linkset"; type="${LINKSET_MEDIA_TYPE}"`;
    reply.headers({ link: linksetLink, vary: "accept, accept-language" });
    if (wantsLinkset(wanted)) {
      reply.type(LINKSET_MEDIA_TYPE).header("link", `${linksetLink}, ${JSON_LD_LINK}`);
      return linksetJson(contexts);
    }

    const target = chooseLink(contexts, wanted);
    if (target !== undefined) return redirect(call, target.href);
    throw new HttpError(404, "LINK_TYPE_NOT_FOUND", "There is no link of this type. See ?linkType=linkset.");
  }

  /** Most specific first. */
  private async contextsOf(client: TaskClient, link: DigitalLink): Promise<readonly LinkContext[]> {
    const { gtin, batch } = link;
    const unit = (await this.batchContext(client, link)) ?? (await this.unitContext(client, link));
    const isUnverified = link.serial !== undefined && unit === undefined;
    const lot = batch === undefined || isUnverified ? undefined : await this.lotContext(client, gtin, batch);
    const found = [unit, lot, await this.productContext(client, gtin, isUnverified)].filter(
      (it) => it !== undefined,
    );
    if (found.length > 0) return found;
    throw new HttpError(404, "NOT_FOUND", "There are no links for this GTIN.");
  }

  private async unitContext(client: TaskClient, link: DigitalLink) {
    const { gtin, serial } = link;
    const unit = await findUnitByGtin(client, link);
    if (unit === undefined) return undefined;
    const href = this.server.pageUrl(passportUrl("", unit));
    return {
      anchor: this.uriOf({ gtin, serial }),
      description: `GTIN ${gtin}, serial number ${serial}`,
      links: [
        { linkType: "dpp", href, title: "Product passport", mediaType: "text/html", language: "en" },
        ...(await this.documents.linksOf(client, unit)),
      ],
    } satisfies LinkContext;
  }

  /** For a batch or one of its pieces. */
  private async batchContext({ api, light }: TaskClient, link: DigitalLink) {
    const { gtin, batch, serial } = link;
    const subject = await findBatchByGtin(new NodePassportSource(api, light), link);
    if (subject === undefined) return undefined;
    const href = this.server.pageUrl(subjectUrl("", subject));
    return {
      anchor: this.uriOf({ gtin, batch, serial }),
      description: `GTIN ${gtin}, ${serial === undefined ? "one batch" : `serial number ${serial}`}`,
      links: [{ linkType: "dpp", href, title: "Product passport", mediaType: "text/html", language: "en" }],
    } satisfies LinkContext;
  }

  private async lotContext(client: TaskClient, gtin: string, batch: string) {
    const lot = await findLotByGtin(client, { gtin, batch });
    if (lot === undefined) return undefined;
    const href = this.server.pageUrl(`/explorer/records/${idToText("lot", lot)}`);
    return {
      anchor: this.uriOf({ gtin, batch }),
      description: `GTIN ${gtin}, batch ${batch}`,
      links: [
        { linkType: "traceability", href, title: "Lot record", mediaType: "text/html", language: "en" },
      ],
    } satisfies LinkContext;
  }

  /** N-871: does not depend on whether the serial number exists. */
  private async productContext(
    client: TaskClient,
    gtin: string,
    isUnverified: boolean,
  ): Promise<LinkContext | undefined> {
    const href = this.server.pageUrl(digitalLinkPath({ gtin }));
    const page = {
      linkType: "recallStatus",
      href,
      title: "Recall notices",
      mediaType: "text/html",
      language: "en",
    };
    const configured = this.config.productLinks.get(gtin) ?? [];
    if (configured.length === 0 && (await findCompanyPrefix(client, gtin)) === undefined) return undefined;
    // The first link is the default. The label of a fake must lead to the page that says it is not verified.
    const [first, ...others] = isUnverified ? [page, ...configured] : [...configured, page];
    return first && { anchor: this.uriOf({ gtin }), description: `GTIN ${gtin}`, links: [first, ...others] };
  }

  private uriOf(link: DigitalLink): string {
    return this.server.settings.publicUrl + digitalLinkPath(link);
  }
}
