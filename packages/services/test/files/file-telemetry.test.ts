import { Problem } from "@touchmark/api";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import { expect, test, vi } from "vitest";
import { FileTelemetry } from "../../src/files/file-telemetry.ts";

test("N-189 a busy consensus thread is not reported as a failure of the store, and other problems are readable", () => {
  const log = vi.fn();
  const telemetry = new FileTelemetry(new Metrics(), log);
  telemetry.failed(new Problem("NODE_UNRESPONSIVE", "peers"));
  expect(log).not.toHaveBeenCalled();
  telemetry.failed(new Problem("INTERNAL", "peers"));
  expect(log.mock.calls).toEqual([["warn", expect.any(String), { error: "INTERNAL: peers" }]]);
});
