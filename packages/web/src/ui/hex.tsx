import { Copyable } from "./copyable.tsx";

const START_CHARACTERS = 8;
const END_CHARACTERS = 6;

/** The start and the end of a long hash or key. */
export function shortHex(hex: string): string {
  return hex.length <= 2 * (START_CHARACTERS + END_CHARACTERS)
    ? hex
    : `${hex.slice(0, START_CHARACTERS)}…${hex.slice(-END_CHARACTERS)}`;
}

export function Hex({ hex }: { readonly hex: string }) {
  return <Copyable text={hex} shown={shortHex(hex)} />;
}
