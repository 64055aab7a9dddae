import type { IncomingHttpHeaders } from "node:http";

/** The standardwebhooks library takes one string for each header. */
export function headerTexts(headers: IncomingHttpHeaders): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, `${value}`]));
}
