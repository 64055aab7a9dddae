import { expect, test } from "vitest";
import { bindNamed } from "../native/named-parameters.ts";

test("each use of a name becomes a parameter, with the values of that call", () => {
  const statement = "a = :a AND ab = :ab OR b = :a";
  const text = "a = ? AND ab = ? OR b = ?";
  const bytes = Uint8Array.of(1);
  expect(bindNamed(statement, { ab: "x", a: 1 })).toEqual([text, 1, "x", 1]);
  expect(bindNamed(statement, { a: bytes, ab: undefined })).toStrictEqual([text, bytes, undefined, bytes]);
});

test("a fragment adds its text and its parameters at each use", () => {
  const bound = bindNamed(":test AND c = :c OR :test", { c: 3, test: ["a IN (?, ?)", 1, 2] });
  expect(bound).toEqual(["a IN (?, ?) AND c = ? OR a IN (?, ?)", 1, 2, 3, 1, 2]);
});

test.each(["b::text", "':b ?'", "'it''s :b'", '":b"', "-- it's :b\n", "/* :b\n */"])(
  "%j contains no parameter",
  (text) => expect(bindNamed(`${text} :a::int ''`, { a: 1 })).toEqual([`${text} ?::int ''`, 1]),
);

test.each([
  ["a = :a AND b = :b", { a: 1 }, ":b has no value"],
  ["a = :toString", {}, ":toString has no value"],
  ["a = :a", { a: 1, b: 2 }, ":b is not used"],
  ["a = :a AND b = ?", { a: 1 }, "Replace ? with a named parameter"],
])("%s with %j is an error", (statement, values, message) => {
  expect(() => bindNamed(statement, values)).toThrow(message);
});
