import { expect, test } from "vitest";
import { parseResponse } from "../../bench/net/http-client.ts";
import { preparePeak, TINY_SIZES } from "../../bench/net/method.ts";
import { reportOf } from "../../bench/peer/report.ts";

test.each([
  ["a length", "Content-Length: 12\r\n\r\n0\r\n\r\nabcdefg"],
  ["chunks", "Transfer-Encoding: chunked\r\n\r\na\r\n0\r\n\r\nabcde\r\n2\r\nfg\r\n0\r\n\r\n"],
])("a response with %s is complete only after its last byte", (_, rest) => {
  const text = `HTTP/1.1 202 Accepted\r\n${rest}`;
  for (let end = 0; end < text.length; end++) expect(parseResponse(text.slice(0, end))).toBeUndefined();
  expect(parseResponse(text)).toEqual({ status: 202, body: "0\r\n\r\nabcdefg" });
});

test("the peak load is signed in advance, and sent once with a fixed number outstanding", async () => {
  let [signed, sent, final, outstanding] = [0, 0, 0, 0];
  const prepareBatch = ({ length }: readonly number[]) => {
    signed += length;
    return async () => {
      sent += length;
      outstanding = Math.max(outstanding, sent - final);
      await Promise.resolve();
      final += length;
    };
  };
  const peak = preparePeak({ prepareBatch }, { ...TINY_SIZES, transfers: 95, batch: 10, outstanding: 30 });
  expect([signed, sent]).toEqual([95, 0]);
  await peak();
  expect([signed, final, outstanding]).toEqual([95, 95, 30]);
});

test("the report has medians, ranges and ratios, and leaves a missing measure empty", () => {
  const report = reportOf([
    { name: "Touchmark", runs: [90, 10, 20].map((rate) => ({ rate, sdk: 5 })) },
    { name: "CometBFT", runs: [{ rate: 40 }] },
    { name: "Before", runs: [{ rate: 10, sdk: 20 }] },
  ]);
  expect(report).toContain("| 20 (10 to 90) | 40 (40 to 40) | 10 (10 to 10) | 0.50 | 2.00 |");
  expect(report).toContain("SDK, ms | 5 (5 to 5) |  | 20 (20 to 20) |  | 0.25 |");
});
