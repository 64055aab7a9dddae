import { expect, test } from "vitest";
import { readGatewayConfig } from "../src/config.ts";
import { configWith, UNIT } from "./support.ts";

const METER = `{ unit: ${UNIT}, key: k, values: { hours: { observation: h } } }`;

test.each([
  ["step: {}", "gateway.yaml:7: inputs[0].step: unknown key"],
  ["steps: on", "expected one of off"],
  ["steps: { running: [idle] }", "idle also ends a step"],
  ["conditions: [{ code: A, observation: t }]", "expected either `is`"],
  ["conditions: [{ code: A, observation: t, above: hot }]", "expected a number"],
  ["meters: [{ unit: PUMP-1, key: k, values: { hours: { observation: h } } }]", "a unit's full id"],
  [`meters: [${METER}, ${METER}]`, "another rule already has"],
  ["ca-file: ca.pem", "needs an mqtts:// URL"],
  ["username: u\npassword-file: missing", "cannot read missing"],
])("an invalid configuration is rejected with its cause (%#)", async (keys, error) => {
  await expect(configWith(keys)).rejects.toThrow(error);
});

test("overlapping topic filters are rejected, and a password in the URL is not printed", async () => {
  const read = (keys: string) =>
    readGatewayConfig("g.yaml", `inputs: [{ type: mqtt, client-id: c, ${keys} }]`);
  await expect(read("url: mqtt://b, topics: [{ topic: a/+/c }, { topic: a/b/# }]")).rejects.toThrow(
    "overlaps a/+/c",
  );
  await expect(read("url: mqtt://b, topics: [{ topic: a/+/c }, { topic: a/b }]")).resolves.toBeDefined();
  await expect(read("url: mqtt://me:secret@b")).rejects.toThrow(/^(?!.*secret).*without a user name/);
});
