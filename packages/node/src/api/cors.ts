import type { IncomingMessage } from "node:http";

type Headers = Readonly<Record<string, string>>;

const ANY = "*";
const PREFLIGHT_MAX_AGE_SECONDS = 86_400;

/**
 * N-129: The CORS policy. No origin is allowed by default: ledger data is public and transactions are signed,
 * but a web page could otherwise probe a private node through its visitor's browser.
 */
export class CorsPolicy {
  private readonly allowed: ReadonlySet<string>;

  constructor(allowed: readonly string[]) {
    this.allowed = new Set(allowed);
  }

  headersFor({ headers: { origin } }: IncomingMessage): Headers {
    if (origin === undefined || this.allowed.size === 0) return {};
    const exposed = { "access-control-expose-headers": "retry-after, www-authenticate" };
    if (this.allowed.has(ANY)) return { "access-control-allow-origin": ANY, ...exposed };
    // `Vary` stops caches from serving one origin the response meant for another.
    const isAllowed = this.allowed.has(origin);
    return { vary: "origin", ...(isAllowed ? { "access-control-allow-origin": origin, ...exposed } : {}) };
  }

  isPreflight({ method, headers }: IncomingMessage): boolean {
    return this.allowed.size > 0 && method === "OPTIONS" && "access-control-request-method" in headers;
  }
}

export const PREFLIGHT_HEADERS: Headers = {
  "access-control-allow-methods": "GET, POST",
  "access-control-allow-headers": "authorization, content-type, last-event-id",
  "access-control-max-age": `${PREFLIGHT_MAX_AGE_SECONDS}`,
};
