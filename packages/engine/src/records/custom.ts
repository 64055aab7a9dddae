/** N-471: the numbers and refusal codes of custom modules. */
import { assert, type Brand, digestSchema, text, tuple, type ValueOf } from "@touchmark/core";
import type { Entity, Manifest } from "./manifest.ts";

/**
 * The numbers for the operations, timers, events, refusal codes, keyspaces and link indexes of custom modules.
 * No built-in module ever uses them. They end below the numbers of the node's own tables (N-40).
 */
export const CUSTOM_NUMBERS = { first: 30_000, last: 31_999 } as const;

/** Keeps the largest page of proven events within the codec's size limit (W-1). */
export const CUSTOM_EVENT_BYTES_MAX = 2_048;

export const CUSTOM_MODULES_MAX = 8;

/** N-473: an npm package with a module that every node of the channel must run, and the SHA-256 of its code. */
export const customModuleEntry = tuple({ name: text(1, 214), version: text(1, 64), digest: digestSchema });
export type CustomModuleEntry = ValueOf<typeof customModuleEntry>;

/** L-1004: replaces the module of the same name, or adds a new one. */
export function withModule<T extends CustomModuleEntry>(modules: readonly T[], module: T): readonly T[] {
  return [...modules.filter((it) => it.name !== module.name), module];
}

export function isCustomNumber(number: number): boolean {
  return Number.isInteger(number) && number >= CUSTOM_NUMBERS.first && number <= CUSTOM_NUMBERS.last;
}

export type CustomRefusalCode = Brand<string, "CustomRefusalCode">;

const CODE = /^[A-Z][A-Z0-9_]{0,63}$/;
const NUMBERED_CODE = /^CUSTOM_([1-9]\d{4})$/;

export function isCustomCode(name: string): name is CustomRefusalCode {
  return CODE.test(name);
}

function toCustomCode(name: string): CustomRefusalCode {
  assert(isCustomCode(name), `refusal code ${name} must have only uppercase letters, digits and underscores`);
  return name;
}

/** The refusal codes of a custom module's manifest, typed for `check`, `refuse` and `codes`. */
export function codesOf<M extends Manifest>(manifest: M): Record<keyof M["refusals"], CustomRefusalCode>;
export function codesOf({ refusals }: Manifest): Record<string, CustomRefusalCode> {
  return Object.fromEntries(Object.keys(refusals).map((name) => [name, toCustomCode(name)]));
}

/** N-475: the name of a custom refusal code for a client that lacks the module, such as `CUSTOM_30000`. */
export function numberedCode(number: number): CustomRefusalCode {
  return toCustomCode(`CUSTOM_${number}`);
}

/** The inverse of `numberedCode`. */
export function numberInCode(name: unknown): number | undefined {
  const number = Number(NUMBERED_CODE.exec(String(name))?.[1]);
  return isCustomNumber(number) ? number : undefined;
}

/** N-476: the route of an entity's list. Custom entities have their own prefix, so they never hide another route. */
export function routeOf({ number, path }: Pick<Entity, "number" | "path">): string {
  return isCustomNumber(number) ? `/v1/custom/${path}` : `/v1/${path}`;
}
