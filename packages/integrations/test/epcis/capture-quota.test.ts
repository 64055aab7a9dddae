import { expect, test } from "vitest";
import { captureContent, parseCapture } from "../../src/epcis/capture-file.ts";
import { documentOf, observation, TestRepository } from "./support.ts";

const KIB = 1_024;

function captureOf(partner: string, notes: number) {
  const events = Array.from({ length: notes }, () => observation({ "example:note": "x".repeat(KIB) }));
  return parseCapture(captureContent(partner, documentOf(events)));
}

test("each job counts towards its own key's quota with its size, and with at least 64 KiB", () => {
  const { jobs } = new TestRepository();
  const [small, large] = [captureOf("acme", 1), captureOf("acme", 100)];
  const key = { name: "acme", scopes: [], created: "", captureQuotaBytes: 128 * KIB };
  jobs.add(small, "");
  jobs.add(captureOf("rival", 100), "");
  expect(jobs.usedBytes("acme")).toBe(64 * KIB);
  expect(() => jobs.checkQuota(key, small)).not.toThrow();
  expect(() => jobs.checkQuota(key, large)).toThrow("has used 64 KiB of its capture quota of 128 KiB");
  jobs.add(large, "");
  expect(jobs.usedBytes("acme")).toBe(64 * KIB + large.content.length);
});
