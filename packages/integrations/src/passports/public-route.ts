import type { Call, RouteDescription, ServerContext } from "../server/integration.ts";

const HEADERS = {
  "access-control-allow-origin": "*",
  "access-control-allow-methods": "GET, HEAD, OPTIONS",
  "access-control-allow-headers": "*",
  "access-control-expose-headers": "link, location",
  // A recall or a corrected GTIN must show at the next scan.
  "cache-control": "no-cache",
};

/** Adds a route that reads the ledger anonymously, and that pages of any origin may call. */
export function addPublicRoute(
  server: ServerContext,
  path: string,
  description: RouteDescription,
  handle: (call: Call) => unknown,
): void {
  server.route({
    method: "GET",
    path,
    listener: "public",
    access: "anonymous",
    description,
    handle(call) {
      call.reply.headers(HEADERS);
      return handle(call);
    },
  });
  server.route({
    method: "OPTIONS",
    path,
    listener: "public",
    access: "anonymous",
    description: { summary: "CORS preflight", responses: { 204: [] } },
    handle({ reply }) {
      reply.code(204).headers({ ...HEADERS, allow: HEADERS["access-control-allow-methods"] });
    },
  });
}
