import { entityOfId } from "@touchmark/client/text";
import type { IdKind } from "@touchmark/core";
import type { RecordKind } from "../declarations/record-kind.ts";
import type { Describe } from "../declarations/record-view.ts";
import { declaredKind } from "../declarations/registry.ts";
import { parseId } from "./ids.ts";

interface KindOptions<Kind extends IdKind> extends Omit<RecordKind, "prefix" | "describe"> {
  readonly view?: () => Promise<{ readonly describe: Describe<Kind> }>;
}

export function kind<Kind extends IdKind>(prefix: Kind, { view, ...options }: KindOptions<Kind>): RecordKind {
  return {
    ...options,
    prefix,
    describe: async (client, id, me) => (await view?.())?.describe(client, parseId(prefix, id), me),
  };
}

/** What a record id or a currency code refers to, in lowercase. */
export function recordKindOf(id: string): string {
  return declaredKind(id)?.noun ?? entityOfId(id)?.entity.noun ?? "currency";
}
