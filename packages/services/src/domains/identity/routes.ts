import {
  createToken,
  getChallenge,
  getParticipant,
  getReputation,
  listParticipants,
  listStaffMembers,
  Problem,
} from "@touchmark/api";
import { hexToBytes, type Id, idFromText, isRejection } from "@touchmark/core";
import {
  currentDelegation,
  delegations,
  keys,
  NO_REPUTATION,
  participants,
  reputations,
  type Side,
} from "@touchmark/state";
import { listRoute } from "../../api/list-route.ts";
import { type Route, route } from "../../api/router.ts";
import type { Service } from "../../api/service.ts";
import { type AsOf, entryPage, pairPrefix, recordAt } from "../../api/state-queries.ts";

/** Resolves a participant id, or a public key that belonged to the participant at that height. */
async function resolveParticipant({ chain }: Service, idOrKey: string, query: AsOf): Promise<Id<"acct">> {
  const key = hexToBytes(idOrKey);
  const owner = key === undefined ? undefined : await recordAt(chain, keys, key, query);
  if (owner?.kind === "participant") return owner.id;
  const id = idFromText("acct", idOrKey);
  if (isRejection(id)) throw new Problem("RECORD_NOT_FOUND", idOrKey);
  return id;
}

export const IDENTITY_ROUTES: readonly Route[] = [
  route(getChallenge, async ({ link, authenticator }) => {
    const { chainId, key } = (await link.view()).status;
    return { chainId, node: key, challenge: authenticator.challenge() };
  }),
  route(createToken, async ({ link, authenticator }, { body, client }) => {
    const { chainId, key } = (await link.view()).status;
    return authenticator.signIn(body, { chainId, node: key }, client.host);
  }),
  listRoute(listParticipants, participants),
  route(getParticipant, async (service, { path, query }) => {
    const id = await resolveParticipant(service, path.id, query);
    const record = await recordAt(service.chain, participants, id, query);
    if (record === undefined) throw new Problem("RECORD_NOT_FOUND", path.id);
    return { id, record };
  }),
  route(listStaffMembers, async ({ chain }, { path: { id }, query, viewer }) => {
    viewer.requireSelf(id, (it) => it.reads.includes(delegations.name));
    const { items, next } = await entryPage(chain, delegations, { ...query, keyPrefix: pairPrefix(id) });
    return {
      items: items
        .map((it) => ({ member: it.id.to }))
        .filter((it) => currentDelegation(chain.view, id, it.member)?.staff),
      next,
    };
  }),
  route(getReputation, async ({ chain }, { path: { id }, query, viewer }) => {
    if (!viewer.canSeeEntry(reputations, { who: id, side: "maker" }, undefined)) throw viewer.denial();
    // A maker's and a buyer's counts change in one block, so their histories would show who bought from whom.
    if (query.height !== undefined) viewer.requireSelf(id, () => true);
    if ((await recordAt(chain, participants, id, query)) === undefined) throw new Problem("RECORD_NOT_FOUND");
    const reputationAs = async (side: Side) =>
      (await recordAt(chain, reputations, { who: id, side }, query)) ?? NO_REPUTATION;
    return {
      id,
      maker: await reputationAs("maker"),
      buyer: await reputationAs("buyer"),
    };
  }),
];
