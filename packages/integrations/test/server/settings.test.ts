import { ConfigSection } from "@touchmark/client";
import { expect, test } from "vitest";
import { INTEGRATIONS, planServer } from "../../src/index.ts";
import { RATE_WINDOW_MS, RateLimit } from "../../src/server/rate-limit.ts";

function settingsOf(text: string) {
  const defaults = { nodeUrl: "http://127.0.0.1:7702", dataDirectory: "data" };
  return planServer(INTEGRATIONS, ConfigSection.parse("a.yaml", text, ""), defaults).settings;
}

test("an empty configuration serves on loopback", () => {
  expect(settingsOf("")).toMatchObject({ host: "127.0.0.1", publicUrl: "http://127.0.0.1:7800" });
});

test("the private port stays on loopback, without TLS, until private-host is set", () => {
  const published = "host: 0.0.0.0\npublic-url: https://id.example\ntls-cert: a.pem\ntls-key: b.pem\n";
  expect(settingsOf(published).privateUrl).toBe("http://127.0.0.1:7801");
  expect(settingsOf(`${published}private-host: 10.0.0.5`).privateUrl).toBe("https://10.0.0.5:7801");
});

test("events are kept for 30 days, for the configured time, or forever", () => {
  const texts = ["", "event-retention: 2h", "event-retention: forever"];
  expect(texts.map((it) => settingsOf(it).eventRetentionMs)).toEqual([30 * 86_400_000, 7_200_000, undefined]);
});

test.each([
  ["host: 0.0.0.0\npublic-url: https://id.example", "API keys would cross the network unencrypted"],
  ["host: 0.0.0.0\ntrusted-proxies: [10.0.0.0/8]", "public-url: this key is required"],
  ["private-host: 10.0.0.5", "private-host: API keys would cross the network unencrypted"],
  ["private-port: 7800", "7800 is also the public port"],
  ["trusted-proxies: [10.1/8]", "is not an IP address or a CIDR range"],
  ["public-url: https://id.example/a", "expected a URL without a path"],
  ["tls-cert: a.pem", "tls-key: this key is required"],
  ["webhooks:\n  allowed-origins: [erp.internal]", "expected an origin"],
  ["webhook:\n  retry-for: 1d", "webhook: unknown key"],
])("the configuration %j is rejected", (text, message) => {
  expect(() => settingsOf(text)).toThrow(message);
});

test("the rate limit counts an IPv6 /64 network as one address, for one minute", () => {
  const limit = new RateLimit(1);
  const addresses = ["2001:db8::1", "2001:db8::2", "2001:db8:0:1::1", "192.0.2.1", "::ffff:192.0.2.1"];
  expect(addresses.map((it) => limit.allows(it, 1))).toEqual([true, false, true, true, false]);
  expect(limit.allows("192.0.2.1", 1 + RATE_WINDOW_MS)).toBe(true);
});
