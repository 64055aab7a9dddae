/** An application as a link. It is in the fragment, which a browser does not send to the node. */
import { InputError } from "@touchmark/client";
import { type Role, TRADING_ROLES } from "@touchmark/state";
import { type KeyRequestOf, parseKeyRequest } from "@touchmark/tasks/identity";
import type { Application } from "../account/database.ts";

/** Several times the size of a request. */
export const APPLICATION_BYTES_MAX = 8_192;

export function applicationPath({ request, roles }: Application): string {
  return `/registrar#${new URLSearchParams({ roles: roles.join(" "), application: request })}`;
}

/** Accepts a link, its fragment, or the text of an application file. */
export function applicationIn(text: string): Application {
  if (text.trimStart().startsWith("{")) return { request: text, roles: [] };
  const fields = new URLSearchParams(text.trim().slice(text.trim().indexOf("#") + 1));
  const wanted = fields.get("roles")?.split(" ") ?? [];
  const roles: readonly Role[] = [...TRADING_ROLES].filter((it) => wanted.includes(it));
  return { request: fields.get("application") ?? "", roles };
}

/** Parses the request. It does not check the signature. */
export function requestOf({ request }: Application): KeyRequestOf<"registration"> {
  try {
    return parseKeyRequest("registration", JSON.parse(request));
  } catch (cause) {
    const advice = "Check that you have the whole link, or the right file.";
    throw Object.assign(new InputError("this is not an application", advice), { cause });
  }
}
