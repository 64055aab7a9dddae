import { expect, test } from "vitest";
import { hostNameOf, OwnHosts } from "../../../src/api/http/hosts.ts";
import { startNode } from "../node.ts";
import { statusOf } from "./raw-http.ts";

test("N-140 a node's names are those in api.hosts and the address that the client connected to", () => {
  const hosts = new OwnHosts(["API.example.com", "2001:db8::7"]);
  const accepted = (localAddress: string | undefined) =>
    [
      "api.example.com:443",
      "[2001:db8::7]:7702",
      "192.0.2.1:7702",
      "LOCALHOST:7702",
      "[::1]",
      "192.0.2.99",
      "127.0.0.1.evil.example",
      "api.example.com.evil.example",
      "api.example.com:1@evil.example",
      "node-0",
      "",
    ].filter((host) => hosts.includes(hostNameOf(host), localAddress));
  const listed = ["api.example.com:443", "[2001:db8::7]:7702"];
  expect(accepted(undefined)).toEqual(listed);
  expect(accepted("::ffff:192.0.2.1")).toEqual([...listed, "192.0.2.1:7702"]);
  expect(accepted("127.0.0.1")).toEqual([...listed, "LOCALHOST:7702", "[::1]"]);
});

test("N-140 both ports reject a foreign Host, whatever the forwarding headers and CORS origins", async () => {
  const proxy = "127.0.0.2";
  const { url, metricsUrl } = await startNode({
    hosts: ["api.example.com"],
    proxies: [proxy],
    origins: ["*"],
  });
  const forwarding = { "x-forwarded-for": "1", "x-forwarded-host": "api.example.com" };
  for (const target of [`${url}/v1/status`, `${metricsUrl}/metrics`]) {
    for (const localAddress of ["127.0.0.1", proxy]) {
      const status = (host: string, more = {}) =>
        statusOf(target, { localAddress, headers: { host, ...more } });
      expect([await status("evil.example"), await status("evil.example", forwarding)]).toEqual([421, 421]);
      expect([await status("localhost"), await status("api.example.com", forwarding)]).toEqual([200, 200]);
    }
  }
  // The client of a proxy did not connect to this node's loopback address.
  const headers = { host: "localhost", "x-forwarded-for": "192.0.2.7" };
  expect(await statusOf(`${url}/v1/status`, { localAddress: proxy, headers })).toBe(421);
});
