/** I-25: the public addresses of the registrars' and issuers' integration servers. */
import { list, text, tuple, where } from "@touchmark/core";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { acct, type Role } from "./identity.ts";
import type { Manifest } from "./manifest.ts";

export const SERVER_ROLES: readonly Role[] = ["registrar", "issuer"];
export const SERVERS_MAX = 64;
const URL_BYTES_MAX = 96;
const ORIGIN = /^(?:https:\/\/[a-z0-9.-]+|http:\/\/(?:localhost|127\.0\.0\.1))(?::\d{1,5})?$/;

/** Personal data goes to these servers, so only a loopback address may omit TLS. */
export function isServerUrl(url: string): boolean {
  return url.length <= URL_BYTES_MAX && ORIGIN.test(url);
}

export const serverUrl = where(text(1, URL_BYTES_MAX), isServerUrl);

/** One entry holds the whole list, so that a node cannot omit a server. */
export const servers = keyspace(
  "servers",
  760,
  SINGLETON_SCHEMA,
  list(tuple({ participant: acct, url: serverUrl }), 0, SERVERS_MAX),
  "public",
);

export const serversManifest = {
  name: "servers",
  keyspaces: [servers],
  commands: {},
  refusals: {
    TOO_MANY_SERVERS: [
      2900,
      "The list of servers is full",
      "Ask another registrar or issuer to remove the address of a server that it no longer runs.",
    ],
  },
} as const satisfies Manifest;
