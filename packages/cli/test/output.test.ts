import { Writable } from "node:stream";
import { expect, test, vi } from "vitest";
import { watchOutput } from "../src/terminal/io.ts";

function failingStream(code: string): Writable {
  return new Writable({ write: (_chunk, _encoding, done) => done(Object.assign(new Error(code), { code })) });
}

test.each([
  ["EPIPE", undefined],
  ["ENOSPC", "ENOSPC"],
])("a write that fails with %s stops the command, and flush reports %s", async (code, reported) => {
  const onClosed = vi.fn();
  const { out, flush } = watchOutput(failingStream(code), onClosed);
  out("first");
  expect((await flush())?.message).toBe(reported);
  out("second");
  expect((await flush())?.message).toBe(reported);
  expect(onClosed).toHaveBeenCalledOnce();
});
