/** The value at a path in parsed data of an unknown shape. Undefined if there is none. */
export function field(data: unknown, ...path: readonly string[]): unknown {
  let value = data;
  for (const key of path) {
    value = typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;
  }
  return value;
}

export function textField(data: unknown, ...path: readonly string[]): string | undefined {
  const value = field(data, ...path);
  return typeof value === "string" ? value : undefined;
}

export function numberField(data: unknown, ...path: readonly string[]): number | undefined {
  const value = field(data, ...path);
  return typeof value === "number" ? value : undefined;
}

/** The list at the path. Empty if there is none. */
export function listField(data: unknown, ...path: readonly string[]): readonly unknown[] {
  const value = field(data, ...path);
  return Array.isArray(value) ? value : [];
}
