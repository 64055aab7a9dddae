import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { saveOutput } from "../src/terminal/files.ts";
import { isLoopbackUrl } from "../src/terminal/flags.ts";
import { TestUser } from "./support/test-io.ts";

test("neither an export nor a new master key overwrites a master key", async () => {
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());
  const file = join(user.directory, "master.key");
  await user.run("unit", "ntag", "create-key", file);
  const key = readFileSync(file, "utf8");
  expect(() => saveOutput(file, "an export")).toThrow("master.key already exists");
  expect((await user.run("unit", "ntag", "create-key", file)).err).toContain("master.key already exists");
  expect(readFileSync(file, "utf8")).toBe(key);
});

test("an export recognises a loopback base URL", () => {
  const local = ["http://127.0.0.1:7702", "http://LOCALHOST/a", "http://[::1]:80"];
  expect([...local, "https://id.example", "https://127.0.0.1.example"].filter(isLoopbackUrl)).toEqual(local);
});
