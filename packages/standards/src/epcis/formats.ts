/** The two string formats of EPCIS: URIs (RFC 3986) and timestamps (RFC 3339). */

const URI = /^[a-z][a-z\d+.-]*:(?![?#]|$)[\w.~!$&'()*+,;=:@/?%-]*(?:#[\w.~!$&'()*+,;=:@/?%-]*)?$/i;
const BAD_ESCAPE = /%(?![\da-f]{2})/i;
const IPV6_HOST = /^([a-z][a-z\d+.-]*:\/\/)\[[\da-f:.]+\]/i;

export function isUri(text: string): boolean {
  if (IPV6_HOST.test(text) && !URL.canParse(text)) return false;
  return URI.test(text.replace(IPV6_HOST, "$1host")) && !BAD_ESCAPE.test(text);
}

const TIMESTAMP =
  /^(\d{4}-\d\d-\d\d)T((?:[01]\d|2[0-3]):[0-5]\d):([0-5]\d|60)(?:\.(\d+))?(Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

/** Milliseconds since 1970, rounded half up as the event hash requires. Undefined if the text is invalid. */
export function parseTimestamp(text: string): number | undefined {
  const [, date, minute, second, fraction = "", zone] = TIMESTAMP.exec(text.toUpperCase()) ?? [];
  const start = Date.parse(`${date}T${minute}:00${zone}`);
  if (date === undefined || Number.isNaN(start)) return undefined;
  // `Date.parse` accepts 30 February.
  if (!new Date(date).toISOString().startsWith(date)) return undefined;
  if (second === "60" && !new Date(start).toISOString().includes("T23:59")) return undefined;
  const tenthsOfMs = Number(fraction.padEnd(4, "0").slice(0, 4));
  return start + Number(second) * 1000 + Math.round(tenthsOfMs / 10);
}
