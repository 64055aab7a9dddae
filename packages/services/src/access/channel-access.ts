/** Decides who may use the API of a channel's node. On a channel, "public" means public within the channel. */
import { createToken, getChallenge } from "@touchmark/api";
import { equalBytes, type Id, isRejection, type Nanos, type Result, reject } from "@touchmark/core";
import { channelLink, participants, resolveOwnActor, SINGLETON_KEY, type StateView } from "@touchmark/state";

/** N-490: every other path needs credentials, whatever visibility its route declares. */
const OPEN_PATHS: ReadonlySet<string | undefined> = new Set([getChallenge.path, createToken.path]);

/** `path` is a route's path template, or undefined for a request that matches no route. */
export function isOpenOnChannel(path: string | undefined): boolean {
  return OPEN_PATHS.has(path);
}

export function isChannel(state: StateView): boolean {
  return state.get(channelLink, SINGLETON_KEY) !== undefined;
}

type Denial = "UNKNOWN_SENDER" | "SUSPENDED" | "SESSION_OVER" | "UNVERIFIED" | "REMOVED";

/** N-491: the participant for which a key may sign in to a channel's node. */
export function resolveChannelKey(state: StateView, now: Nanos, key: Uint8Array): Result<Id<"acct">, Denial> {
  const actor = resolveOwnActor(state, now, key);
  if (isRejection(actor)) return reject(actor.code === "SESSION_OVER" ? actor.code : "UNKNOWN_SENDER");
  const id = actor.participant;
  const participant = id && state.get(participants, id);
  if (id === undefined || participant === undefined) return reject("UNKNOWN_SENDER");
  if (participant.memberSince === undefined) return reject("UNVERIFIED");
  const members = state.get(channelLink, SINGLETON_KEY)?.members ?? [];
  const memberOf = (it: Id<"acct"> | undefined) => it && members.find((m) => equalBytes(m.participant, it));
  // A member that is a registrar could otherwise register a second key before its removal, and keep reading.
  if ((memberOf(id) ?? memberOf(participant.registrar))?.isRemoved === true) return reject("REMOVED");
  // I-5: a suspended participant must still be able to submit with these keys.
  const isOwnKey = actor.via === "key" || actor.via === "recovery";
  return actor.isSuspended && !isOwnKey ? reject("SUSPENDED") : (actor.delegate ?? id);
}
