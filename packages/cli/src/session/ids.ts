/** Names and id prefixes for the generated commands, which know only the kind of an id. */
import { InputError } from "@touchmark/client";
import { entityOfKind } from "@touchmark/client/text";
import { idFromText, idToText, isRejection } from "@touchmark/core";
import { resolve } from "@touchmark/tasks";
import { usageError } from "../terminal/errors.ts";
import { withInvocation } from "./invocation.ts";
import type { Session } from "./session.ts";

/** What a bare name can refer to when any kind of id is accepted, in order of preference. */
const NAMED_KINDS = ["acct", "vers", "mach", "unit", "lot", "stnd"] as const;

/** Returns the full id. A full id needs no node and no genesis. */
export async function fullId(session: Session, kind: string, text: string): Promise<string> {
  const entity = entityOfKind(kind);
  if (entity?.idKind === undefined || !isRejection(idFromText(entity.idKind, text))) return text;
  const { idKind } = entity;
  if ((await session.trusted()) === undefined)
    throw usageError(
      `invalid ${entity.noun} id ${JSON.stringify(text)}`,
      `Expected an id that starts with ${kind}1. To use names, pass the genesis file with --trust GENESIS.`,
    );
  return await withInvocation(session, {}, async (cli) =>
    idToText(
      idKind,
      idKind === "acct" ? await cli.participant(text) : (await resolve(cli.client, entity, text)).id,
    ),
  );
}

/** Like `fullId`, for a flag that accepts an id of any kind. */
export async function fullIdOfAnyKind(session: Session, text: string): Promise<string> {
  const [, prefix = ""] = /^([a-z]+)1/.exec(text) ?? [];
  if (entityOfKind(prefix) !== undefined) return await fullId(session, prefix, text);
  for (const kind of NAMED_KINDS) {
    const id = await fullId(session, kind, text).catch((error: unknown) => {
      if (error instanceof InputError && error.code === "NOT_FOUND") return undefined;
      throw error;
    });
    if (id !== undefined) return id;
  }
  throw new InputError(
    `nothing is named ${JSON.stringify(text)}`,
    "Give an id, a participant's name, a design's title, a serial number, a material or a standard's code.",
    "NOT_FOUND",
  );
}
