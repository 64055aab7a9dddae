import {
  getActivity,
  getLedgerVersions,
  getOverview,
  getStatus,
  listClocks,
  listPeers,
  listSetChanges,
  listValidators,
  OPERATOR_ROLES,
  Problem,
  SET_CHANGES_PAGE,
} from "@touchmark/api";
import { inTurn } from "@touchmark/client/native/scheduler";
import { bytesToHex, Epoch, equalBytes, must, Nanos } from "@touchmark/core";
import { supportedVersion } from "@touchmark/node/runtime/release";
import {
  hasRole,
  participants,
  readyNeeded,
  SINGLETON_KEY,
  scheduledDigest,
  validatorSet,
  validators,
} from "@touchmark/state";
import { clocksOf, peersOf } from "../node-view.ts";
import { namedValidatorOf, overviewAccessOf, overviewOf, statusOf } from "../overview.ts";
import { type Route, route } from "../router.ts";

export const NODE_ROUTES: readonly Route[] = [
  route(getStatus, async (service) => statusOf(service, (await service.link.view()).status)),
  route(getOverview, (service, { viewer }) =>
    overviewOf(service, overviewAccessOf(viewer, service.chain.view)),
  ),
  route(getLedgerVersions, async ({ link, chain }) => {
    const { versions } = await link.view();
    const { active, modules, scheduled } = chain.versions;
    const items = versions.map(({ key, supported, digest }) => {
      const record = chain.view.get(validators, key);
      const hasDeclared = scheduled?.ready.some((it) => equalBytes(it, key)) === true;
      const isReady = hasDeclared && record?.suspendedAt === undefined;
      return { ...namedValidatorOf(chain.view, key), supported, isReady, digest };
    });
    const { current } = must(chain.view.get(validatorSet, SINGLETON_KEY), "the validator set");
    const needed = readyNeeded(chain.view, current, scheduled?.isConfirmed === true);
    return {
      active,
      modules,
      scheduled,
      supported: supportedVersion(),
      validators: items,
      readyNeeded: needed,
      scheduledDigest: scheduledDigest(chain.view),
    };
  }),
  route(getActivity, ({ finality }, { query }) => finality.activity.report(query.period)),
  route(listValidators, ({ chain: { view }, finality }) => {
    const now = finality.horizon ?? Nanos.min;
    const { epoch, current, members } = must(view.get(validatorSet, SINGLETON_KEY), "the validator set");
    const isInSet = new Set(current.map((key) => bytesToHex(key)));
    const items = members.flatMap((key) => {
      const record = view.get(validators, key);
      if (record === undefined) return [];

      const operator = must(view.get(participants, record.participant), "the validator's operator");
      const roles = OPERATOR_ROLES.filter((it) => hasRole(operator, it, now));
      return [{ ...namedValidatorOf(view, key), isInSet: isInSet.has(bytesToHex(key)), record, roles }];
    });
    return { epoch, items };
  }),
  route(listSetChanges, async ({ chain }, { query: { from } }) => {
    const items = await inTurn("storage", () => chain.setChanges(Epoch.of(from), SET_CHANGES_PAGE));
    if (items === undefined) throw new Problem("SET_CHANGES_PRUNED", `${from}`);
    return { items };
  }),
  route(listPeers, async ({ link }) => peersOf(await link.view())),
  route(listClocks, async ({ link }) => clocksOf(await link.view())),
];
