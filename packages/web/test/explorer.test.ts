import type { TransactionSummary } from "@touchmark/api";
import { Height, Nanos, toTxid } from "@touchmark/core";
import { expect, test } from "vitest";
import { parseApiReference, requestPath } from "../src/explorer/openapi.ts";
import { collapsePrivateRuns } from "../src/explorer/private-runs.ts";
import { timeAxisOf } from "../src/explorer/time-axis.ts";

test("the API reference drops paths that could leave the node or break out of a shell command", () => {
  const paths = [
    "@evil.example/v1/a",
    ".evil.example/v1/a",
    "//evil.example",
    "/v1/../a",
    "/v1/a';rm x'",
    "/v1/a/{id}",
  ];
  const parameters = [{ name: "id", in: "path" }, { name: "q" }, { name: "';rm x'" }];
  const { routes } = parseApiReference({
    paths: Object.fromEntries(paths.map((it) => [it, { get: { parameters } }])),
  });
  const values = new Map(parameters.map((it) => [it.name, "/'&"]));
  expect(routes.map((it) => requestPath(it, values))).toEqual(["/v1/a/%2F%27%26?q=%2F%27%26"]);
  expect(parseApiReference(null).routes).toEqual([]);
});

test.each([[[0]], [[-1_300_000, 0, 420_000, 7_900_000]], [[-3, 0]], [[0, 3_600e9]]])(
  "the time axis for %j has a tick at zero, few labels, and room for every value",
  (values) => {
    const { ticks, percentOf } = timeAxisOf(values);
    expect(ticks.some((it) => it === 0)).toBe(true);
    expect(ticks.length).toBeLessThanOrEqual(5);
    expect([ticks[0] ?? 1, ticks.at(-1) ?? 0].map(percentOf)).toEqual([0, 100]);
    expect(values.map(percentOf).filter((it) => !(it >= 0 && it <= 100))).toEqual([]);
  },
);

test("consecutive private transactions share a row, until a readable one or another status follows", () => {
  const summary = (at: number, changes: Partial<TransactionSummary> = {}): TransactionSummary => ({
    txid: toTxid(new Uint8Array(32).fill(at)),
    height: Height.of(at),
    time: Nanos.of(0n),
    status: "ok",
    code: undefined,
    participant: undefined,
    operations: [],
    ...changes,
  });
  const readable = { operations: ["pay.transfer"] };
  const rows = collapsePrivateRuns([
    ...[8, 7, 6].map((at) => summary(at)),
    summary(5, { status: "failed" }),
    summary(4),
    ...[3, 2].map((at) => summary(at, readable)),
    summary(1),
  ]);
  expect(rows.map((row) => row.run?.map((it) => it.height) ?? row.height)).toEqual([
    [8, 7, 6],
    5,
    4,
    3,
    2,
    1,
  ]);
});
