/** The response to a name lookup. It is one node's word, without proofs. */
import { list, text, tuple, type ValueOf } from "@touchmark/core";

export const NAMES_MAX = 50;
export const NAME_CHARACTERS_MAX = 256;

const label = text(1, 256);

export const namesResponse = tuple({ items: list(tuple({ id: text(1, 90), name: label }), 0, NAMES_MAX) });
export type NamesResponse = ValueOf<typeof namesResponse>;
