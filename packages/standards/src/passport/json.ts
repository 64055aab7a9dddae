/** Reads and compares untrusted JSON. */

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** The value at a path of property names, or undefined. */
export function field(json: unknown, ...path: readonly string[]): unknown {
  return path.reduce((it, name) => (isObject(it) && Object.hasOwn(it, name) ? it[name] : undefined), json);
}

/** Anything other than an array is an empty list. */
export function itemsOf(json: unknown): readonly unknown[] {
  return Array.isArray(json) ? json : [];
}

/** The path of the first difference, or undefined. The depth of `expected` bounds the recursion. */
export function firstDifference(expected: unknown, actual: unknown, path = ""): string | undefined {
  if (expected === actual) return undefined;
  if (!isObject(expected) || !isObject(actual) || Array.isArray(expected) !== Array.isArray(actual)) {
    return path;
  }
  for (const name of new Set([...Object.keys(expected), ...Object.keys(actual)])) {
    const difference = firstDifference(field(expected, name), field(actual, name), `${path}/${name}`);
    if (difference !== undefined) return difference;
  }
  return undefined;
}
