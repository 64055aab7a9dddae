type Properties = Readonly<Record<string, unknown>>;

const NO_PROPERTIES: Properties = Object.freeze({});

function hasProperties(value: unknown): value is Properties {
  return (typeof value === "object" && value !== null) || typeof value === "function";
}

/**
 * The properties of a value whose type cannot be known, such as a caught error or foreign JSON. A primitive has none.
 * The compiler cannot check the names, so do not use this on a value that has a type.
 */
export function propertiesOf(value: unknown): Properties {
  return hasProperties(value) ? value : NO_PROPERTIES;
}
