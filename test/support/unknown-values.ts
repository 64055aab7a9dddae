/** Reads values whose type cannot be known, such as JSON or a caught error. */
import { assert, isObject } from "@touchmark/core";

/** The value at a path of property names. Undefined if a step of the path is missing. */
export function valueAt(root: unknown, ...path: readonly string[]): unknown {
  return path.reduce((value, name) => (isObject(value) ? value[name] : undefined), root);
}

export function objectAt(root: unknown, ...path: readonly string[]): Readonly<Record<string, unknown>> {
  const value = valueAt(root, ...path);
  assert(isObject(value), `expected an object at /${path.join("/")}`);
  return value;
}

export function listAt(root: unknown, ...path: readonly string[]): readonly unknown[] {
  const value = valueAt(root, ...path);
  assert(Array.isArray(value), `expected a list at /${path.join("/")}`);
  return value;
}

/** Undefined if the value is missing. A value of another type is an error. */
export function textAt(root: unknown, ...path: readonly string[]): string | undefined {
  const value = valueAt(root, ...path);
  assert(value === undefined || typeof value === "string", `expected a string at /${path.join("/")}`);
  return value;
}
