import { networkInterfaces } from "node:os";
import { expect, test } from "vitest";
import { isPublicAddress, TargetPolicy } from "../../src/webhooks/targets.ts";

const PUBLIC = "93.184.216.34";
const NAMES = new Map([
  ["public.example", [PUBLIC]],
  ["internal.example", ["10.0.0.1"]],
  ["mixed.example", [PUBLIC, "::1"]],
]);
const policy = new TargetPolicy(["http://10.0.0.5:8080"], (host) => {
  const addresses = NAMES.get(host);
  return addresses ? Promise.resolve(addresses) : Promise.reject(new Error("ENOTFOUND"));
});

test.each([
  ...["127.0.0.1", "127.1", "2130706433", "0x7f.0.0.1", "017700000001", "0.0.0.0", "10.1.1.1", "172.16.0.1"],
  ...["192.168.1.1", "169.254.169.254", "100.100.100.200", "168.63.129.16", "198.18.0.1", "224.0.0.1"],
  ...["[::1]", "[::]", "[::ffff:127.0.0.1]", "[::127.0.0.1]", "[64:ff9b::a00:1]", "[2002:a00:1::]"],
  ...["[fd00:ec2::254]", "[fe80::1]", "[fec0::1]", "[2001::1]"],
  ...["internal.example", "mixed.example", "unknown.example", "10.0.0.5:8080"],
])("the target https://%s is rejected", async (host) => {
  await expect(policy.check(`https://${host}/`)).rejects.toMatchObject({ code: "TARGET_NOT_ALLOWED" });
});

test.each([
  "http://public.example/",
  "http://10.0.0.5:8081/",
  "http://10.0.0.5:8080@10.0.0.6/",
  "file:///a",
  "a",
])("the target %s is rejected", async (url) => {
  await expect(policy.check(url)).rejects.toMatchObject({ name: "InputError" });
});

test.each([
  "https://public.example/a?b",
  `https://${PUBLIC}/`,
  "https://[2606:4700::1]/",
  "http://10.0.0.5:8080/a",
])("the target %s is accepted", async (url) => {
  expect((await policy.check(url)).href).toBe(url);
});

test("none of this host's own addresses is public", () => {
  const own = Object.values(networkInterfaces()).flatMap((list) => list?.map((it) => it.address) ?? []);
  expect(own.filter(isPublicAddress)).toEqual([]);
});
