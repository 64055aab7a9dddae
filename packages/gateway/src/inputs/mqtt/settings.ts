/** The keys of an MQTT input. See docs/guide/integrations/mqtt.md. */
import type { ConfigSection } from "@touchmark/client";
import { readSecret, readSettingFile } from "../setting-files.ts";

export const FILTERS_MAX = 128;
export const FILTER_BYTES_MAX = 512;

export interface Subscription {
  /** A topic filter, which may have wildcards. */
  readonly topic: string;
  readonly format: "json" | "text";
  /** The name of a single value, or the prefix of an object's fields. */
  readonly name: string | undefined;
  readonly timeField: string;
}

export interface MqttSettings {
  readonly url: string;
  readonly clientId: string;
  readonly protocol: "5" | "3.1.1";
  readonly subscriptions: readonly Subscription[];
  readonly credentials: { readonly username?: string; readonly password?: string };
  readonly tls: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer };
}

function parseUrl(text: string): string | undefined {
  const url = URL.parse(text);
  const isBare = url?.username === "" && url.password === "" && url.pathname.length <= 1 && url.search === "";
  return isBare && /^mqtts?:$/.test(url.protocol) && url.host !== ""
    ? `${url.protocol}//${url.host}`
    : undefined;
}

function parseFilter(text: string): string | undefined {
  const levels = text.split("/");
  const isValid = levels.every(
    (it, at) => !/[+#]/.test(it) || it === "+" || (it === "#" && at === levels.length - 1),
  );
  // A shared subscription would spread the machine's messages over several clients.
  return isValid && Buffer.byteLength(text) <= FILTER_BYTES_MAX && levels[0] !== "$share" ? text : undefined;
}

/** Whether a filter matches a topic or, if `topic` is a filter too, whether some topic matches both. */
export function matchesTopic(filter: string, topic: string): boolean {
  const wanted = filter.split("/");
  const actual = topic.split("/");
  for (let at = 0; at < Math.max(wanted.length, actual.length); at++) {
    const a = wanted[at];
    const b = actual[at];
    if (a === "#" || b === "#") return true;
    if (a === undefined || b === undefined || (a !== b && a !== "+" && b !== "+")) return false;
  }
  return true;
}

function readSubscriptions(input: ConfigSection): readonly Subscription[] {
  const subscriptions: Subscription[] = [];
  for (const section of input.sections("topics")) {
    const expected = "a topic filter such as factory/mill/+";
    const topic = section.parsed("topic", expected, parseFilter) ?? section.missing("topic");
    const other = subscriptions.find((it) => matchesTopic(it.topic, topic));
    if (other !== undefined) {
      section.fail(
        "topic",
        `overlaps ${other.topic}`,
        "A broker may deliver such messages twice. Use distinct filters.",
      );
    }
    subscriptions.push({
      topic,
      format: section.choice("format", ["json", "text"]) ?? "json",
      name: section.text("name"),
      timeField: section.text("time-field") ?? "time",
    });
  }
  if (subscriptions.length > FILTERS_MAX) {
    input.fail("topics", `expected at most ${FILTERS_MAX} filters`, "Combine some with wildcards.");
  }
  return subscriptions.length > 0 ? subscriptions : input.missing("topics");
}

function readTls(section: ConfigSection, url: string): MqttSettings["tls"] {
  const keys = ["ca-file", "cert-file", "key-file"];
  const given = keys.find((it) => section.has(it));
  if (given !== undefined && !url.startsWith("mqtts:")) section.fail(given, "needs an mqtts:// URL");
  const [ca, cert, key] = keys.map((it) => readSettingFile(section, it));
  if ((cert === undefined) !== (key === undefined)) {
    section.missing(cert === undefined ? "cert-file" : "key-file");
  }
  return { ...(ca && { ca }), ...(cert && key && { cert, key }) };
}

export function readMqttSettings(section: ConfigSection): MqttSettings {
  // The error must not repeat the URL, which may contain a password.
  const url =
    parseUrl(section.text("url") ?? section.missing("url")) ??
    section.fail("url", "expected mqtt://HOST:PORT or mqtts://HOST:PORT, without a user name or a path");
  const username = section.text("username");
  const password = readSecret(section, "password-file");
  if (password !== undefined && username === undefined) section.missing("username");
  const idAdvice =
    "The broker keeps messages under this id while the gateway is away. No other client may use it.";
  return {
    url,
    clientId: section.text("client-id") ?? section.missing("client-id", idAdvice),
    protocol: section.choice("protocol", ["5", "3.1.1"]) ?? "5",
    subscriptions: readSubscriptions(section),
    credentials: { ...(username && { username }), ...(password && { password }) },
    tls: readTls(section, url),
  };
}
