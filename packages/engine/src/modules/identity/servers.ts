/** I-25: a registrar or an issuer publishes the address of its integration server. */
import { equalBytes, type Id, optional } from "@touchmark/core";
import { type Context, event, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import {
  acct,
  hasRole,
  participants,
  SERVER_ROLES,
  SERVERS_MAX,
  servers,
  serverUrl,
} from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";

const serverSet = event(
  "participant.serverSet",
  2900,
  { participant: acct, url: optional(serverUrl) },
  "public",
);

function mayRunServer(ctx: Context, id: Id<"acct">): boolean {
  const participant = ctx.require(participants, id);
  return SERVER_ROLES.some((role) => hasRole(participant, role, ctx.now));
}

export const setServer = operation({
  name: "participant.setServer",
  number: 2900,
  fields: { url: optional(serverUrl) },
  who: "A registrar or an issuer",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Publish the address of your integration server, where customers sign up or get their bank details. Without `url`, remove it.",
  codes: ["TOO_MANY_SERVERS"],
  events: [serverSet],
  by: ["key"],
  run(ctx, { url }) {
    const participant = ctx.acting;
    check(mayRunServer(ctx, participant), "ROLE_MISSING", { reason: "you are not a registrar or an issuer" });
    const others = (ctx.get(servers, SINGLETON_KEY) ?? []).filter(
      (it) => !equalBytes(it.participant, participant) && mayRunServer(ctx, it.participant),
    );
    const all = url === undefined ? others : [...others, { participant, url }];
    check(all.length <= SERVERS_MAX, "TOO_MANY_SERVERS");
    ctx.put(servers, SINGLETON_KEY, all);
    ctx.emit(serverSet, { participant, url });
  },
});
