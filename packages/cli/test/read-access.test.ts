import https from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Io } from "../src/index.ts";
import { Session } from "../src/session/session.ts";

test("only the first node receives the API key", async () => {
  const apiKey = `tmk_${"ab".repeat(32)}`;
  const io: Io = {
    env: { TOUCHMARK_API_KEY: apiKey },
    homeDirectory: join(tmpdir(), "touchmark-no-home"),
    isTerminal: false,
    nodeBinary: "",
    interrupted: new AbortController().signal,
    out: () => undefined,
    err: () => undefined,
    readInput: () => Promise.resolve(new Uint8Array()),
    flush: () => Promise.resolve(undefined),
    promptHidden: () => Promise.resolve(undefined),
    confirm: () => Promise.resolve(undefined),
  };
  const request = vi.spyOn(https, "request").mockImplementation(() => {
    throw new Error("unreachable");
  });
  onTestFinished(() => request.mockRestore());
  const { apis } = new Session(io, { node: ["https://own.example", "https://rival.example"] });
  await Promise.allSettled(apis.map((it) => it.status()));
  expect(request.mock.calls.map(([url, options]) => [url, options.headers])).toEqual([
    ["https://own.example/v1/status", { accept: expect.any(String), authorization: `Bearer ${apiKey}` }],
    ["https://rival.example/v1/status", { accept: expect.any(String) }],
  ]);
});
