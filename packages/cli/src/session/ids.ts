/** Names and id prefixes for the generated commands, which know only the kind of an id. */
import { entityOfId, entityOfKind } from "@touchmark/client/text";
import { idFromText, idToText, isRejection } from "@touchmark/core";
import { resolveAnyReference, resolveReference } from "@touchmark/tasks/internal/views";
import { usageError } from "../terminal/errors.ts";
import { withInvocation } from "./invocation.ts";
import type { Session } from "./session.ts";

/** Returns the full id. A full id needs no node and no genesis. */
export async function fullId(session: Session, kind: string, text: string): Promise<string> {
  const entity = entityOfKind(kind);
  if (entity?.idKind === undefined || !isRejection(idFromText(entity.idKind, text))) return text;
  const { idKind } = entity;
  if ((await session.trusted()) === undefined) {
    throw usageError(
      `invalid ${entity.noun} id ${JSON.stringify(text)}`,
      `Expected an id that starts with ${kind}1. To use names, pass the genesis file with --trust GENESIS.`,
    );
  }
  return await withInvocation(session, {}, async (cli) =>
    idToText(
      idKind,
      idKind === "acct" ? await cli.participant(text) : await resolveReference(cli.client, idKind, text),
    ),
  );
}

/** Like `fullId`, for a flag that accepts an id of any kind. */
export async function fullIdOfAnyKind(session: Session, text: string): Promise<string> {
  if (entityOfId(text) !== undefined) return text;
  // Without a genesis, this explains that names need one.
  if ((await session.trusted()) === undefined) return await fullId(session, "acct", text);
  return await withInvocation(session, {}, (cli) => resolveAnyReference(cli.client, text));
}
