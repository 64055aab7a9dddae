/** Page sizes, page tokens and the Link header. A token holds its own position, so it never expires. */
import { createHash } from "node:crypto";
import type { EpcisParameters } from "@touchmark/standards";
import { HttpError } from "../server/http-error.ts";
import type { Call } from "../server/integration.ts";

const PER_PAGE_DEFAULT = 30;
const PER_PAGE_MAX = 1_000;
const CHECKSUM_CHARS = 16;

export class Paging {
  readonly perPage: number;
  /** The query parameters other than those of paging. */
  readonly parameters: EpcisParameters;
  /** What `linkNext` was given for the previous page. */
  readonly position: string | undefined;
  private readonly call: Call;
  private readonly url: string;

  constructor(call: Call) {
    const { query, request, baseUrl } = call;
    if (new Set(query.keys()).size < query.size) {
      throw new HttpError(400, "QUERY_INVALID", "A query parameter is repeated. Separate its values with |.");
    }

    const perPage = query.get("perPage") ?? `${PER_PAGE_DEFAULT}`;
    if (!/^[1-9]\d*$/.test(perPage)) {
      throw new HttpError(400, "QUERY_INVALID", "perPage must be a positive integer.");
    }

    this.call = call;
    this.url = `${baseUrl}${new URL(request.url, baseUrl).pathname}`;
    this.perPage = Math.min(Number(perPage), PER_PAGE_MAX);
    this.parameters = [...query]
      .filter(([name]) => name !== "perPage" && name !== "nextPageToken")
      .map(([name, value]) => [name, value.split("|")]);

    const token = query.get("nextPageToken");
    this.position =
      token === null ? undefined : Buffer.from(token.slice(CHECKSUM_CHARS), "base64url").toString();
    if (this.position !== undefined && token !== this.tokenOf(this.position)) throw invalidToken();
  }

  /** For a resource that has no filters. */
  rejectParameters(): this {
    const [name] = this.parameters[0] ?? [];
    if (name === undefined) return this;
    throw new HttpError(400, "QUERY_UNSUPPORTED", `This resource has no query parameter ${name}. Remove it.`);
  }

  /** Takes up to one item more than a page, and links to the next page if that item is there. */
  cut<T>(items: readonly T[], positionOf: (item: T) => string): readonly T[] {
    const page = items.slice(0, this.perPage);
    const last = page.at(-1);
    if (last !== undefined && items.length > page.length) this.linkNext(positionOf(last));
    return page;
  }

  linkNext(position: string): void {
    const query = new URLSearchParams(this.call.query);
    query.set("nextPageToken", this.tokenOf(position));
    this.call.reply.header("link", `<${this.url}?${query}>; rel="next"`);
  }

  /** The checksum detects a token that is damaged or belongs to another query. It is no secret. */
  private tokenOf(position: string): string {
    const parameters = this.parameters.map((it) => JSON.stringify(it)).sort((a, b) => a.localeCompare(b));
    const checksum = createHash("sha256")
      .update(JSON.stringify([this.url, parameters, position]))
      .digest("hex");
    return `${checksum.slice(0, CHECKSUM_CHARS)}${Buffer.from(position).toString("base64url")}`;
  }
}

export function invalidToken(): HttpError {
  const detail = "nextPageToken does not belong to this query. Follow the Link header of the previous page.";
  return new HttpError(400, "PAGE_TOKEN_INVALID", detail);
}
