/**
 * N-255: a static passport runs on another origin, so every origin may call the routes that it needs. Any page
 * that the user opens could then read a node on a private network. Such a request therefore gets only public
 * data, even from a node in public mode.
 */
import {
  getFileContent,
  getPiece,
  getProof,
  getThread,
  LEDGER_VERSION_HEADER,
  listBlocks,
  listSetChanges,
  UPGRADE_HEADER,
} from "@touchmark/api";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Route } from "../router.ts";

const PASSPORT_PATHS: ReadonlySet<string> = new Set(
  [getProof, listSetChanges, listBlocks, getThread, getPiece, getFileContent].map((it) => it.path),
);
const EXPOSED_HEADERS = ["retry-after", LEDGER_VERSION_HEADER, UPGRADE_HEADER].join(", ");
const ALLOW_ORIGIN = "access-control-allow-origin";

/** Sets the CORS headers and returns true if an origin that is not in `api.cors-origins` calls such a route. */
export function allowUnlistedOrigin(route: Route, request: FastifyRequest, reply: FastifyReply): boolean {
  // A browser sends no Origin header with a GET request to the page's own origin.
  if (request.headers.origin === undefined || reply.hasHeader(ALLOW_ORIGIN)) return false;
  if (route.method !== "GET" || !PASSPORT_PATHS.has(route.path)) return false;
  reply.headers({ [ALLOW_ORIGIN]: "*", "access-control-expose-headers": EXPOSED_HEADERS });
  return true;
}
