import { expect, test } from "vitest";
import type { Brand, Txid } from "../src/index.ts";

/** Evaluated by the compiler: a wrong expectation below is a type error. */
type IsNever<T> = [T] extends [never] ? true : false;

test("nested brands are not never, and are assignable to the inner brand", () => {
  type Outer = Brand<Brand<number, "Inner">, "Outer">;
  const [outer, txid]: [IsNever<Outer>, IsNever<Txid>] = [false, false];
  const isInner: Outer extends Brand<number, "Inner"> ? true : false = true;
  const isOuter: Brand<number, "Inner"> extends Outer ? true : false = false;
  expect([outer, txid, isInner, isOuter]).toEqual([false, false, true, false]);
});
