import {
  ACTIVITY_PERIODS,
  activityResponse,
  clocksResponse,
  EXCERPT_ENTRIES_MAX,
  excerptKeys,
  PROOF_KEY_MAX,
  peersResponse,
  proofResponse,
  SET_CHANGES_PAGE,
  setChangesResponse,
  stateExcerpt,
  statusResponse,
  validatorsResponse,
  versionsResponse,
} from "@touchmark/client";
import {
  bytesToHex,
  Duration,
  decode,
  Epoch,
  fromJson,
  MILLISECOND,
  must,
  Nanos,
  toDigest,
} from "@touchmark/core";
import { hasFastPeriods, SINGLETON_KEY, SUPPORTED_VERSION, validatorSet, validators } from "@touchmark/state";
import { certifiedProof, certifiedProofs } from "../certified-proof.ts";
import { choiceParameter, hexParameter, integerParameter } from "../parameters.ts";
import { Problem, parsedBody } from "../problems.ts";
import { json, type Route, reply, route } from "../router.ts";
import type { Service } from "../service.ts";
import type { Viewer } from "../viewer.ts";

const PROOF_KEY_MIN = 3;
/** Enough for keys of 128 bytes in hex. */
const KEYS_BYTES_MAX = EXCERPT_ENTRIES_MAX * 260;

function requireProvable(service: Service, viewer: Viewer, key: Uint8Array): void {
  // N-176: a hidden entry and an absent one fail alike, and before any work on a proof.
  // N-401: this read also finds a damaged table before the executor reads it.
  const mayProve = service.chain.withSnapshot(({ entry }) => viewer.canSeeStored(key, entry(key)));
  if (!viewer.seesEverything && !mayProve) throw viewer.denial();
}

function nanosOf(ms: number): Nanos {
  return Nanos.of(BigInt(Math.trunc(ms)) * MILLISECOND);
}

export const NODE_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/status",
    visibility: "public",
    description: "Returns the chain id, the current heights and the state of this node.",
    responses: { 200: json("The node status.", statusResponse) },
    problems: ["NODE_UNRESPONSIVE"],
    async handle({ link, finality: tracker, chain }) {
      const status = await link.status();
      const { chainId, genesis, version, key, isValidator, epoch, peers } = status;
      return reply(statusResponse, {
        chainId,
        genesis: toDigest(genesis),
        version,
        key,
        isValidator,
        epoch,
        finalHeight: tracker.finalHeight,
        horizon: tracker.horizon,
        prunedUntil: tracker.prunedUntil,
        earliestStateHeight: chain.earliestState,
        executedHeight: chain.height,
        validators: status.validators,
        peers,
        fastPeriods: hasFastPeriods(chain.view) || undefined,
        halted: tracker.halted,
        clockFault: status.clockFault,
      });
    },
  }),
  // N-373: separate from the status, which must not wait for other nodes.
  route({
    method: "GET",
    path: "/v1/ledger-versions",
    visibility: "public",
    description:
      "Returns the active and scheduled ledger versions, and the newest version that this node and each validator support.",
    responses: { 200: json("The ledger versions.", versionsResponse) },
    problems: ["NODE_UNRESPONSIVE"],
    async handle({ link, chain }) {
      const reports = await link.validatorVersions();
      return reply(versionsResponse, {
        ...chain.versions,
        supported: SUPPORTED_VERSION,
        validators: reports,
      });
    },
  }),
  route({
    method: "GET",
    path: "/v1/activity",
    visibility: "public",
    description:
      "Returns the recent numbers of final blocks and transactions per interval, and the latency from consensus timestamp to finality on this node. The figures start when the node starts.",
    query: { period: choiceParameter("How far back to go.", ACTIVITY_PERIODS, "1h") },
    responses: { 200: json("The intervals, oldest first.", activityResponse) },
    handle: ({ finality }, { query }) => reply(activityResponse, finality.activity.report(query.period)),
  }),
  route({
    method: "GET",
    path: "/v1/validators",
    visibility: "public",
    description: "Lists the validators of the current epoch, and those that are joining or leaving.",
    responses: { 200: json("The validators.", validatorsResponse) },
    handle({ chain: { view } }) {
      const { epoch, current, members } = must(view.get(validatorSet, SINGLETON_KEY), "the validator set");
      const isInSet = new Set(current.map((key) => bytesToHex(key)));
      const items = members.flatMap((key) => {
        const record = view.get(validators, key);
        return record === undefined ? [] : [{ key, isInSet: isInSet.has(bytesToHex(key)), record }];
      });
      return reply(validatorsResponse, { epoch, items });
    },
  }),
  route({
    method: "GET",
    path: "/v1/validators/changes",
    visibility: "public",
    description:
      "Lists validator set changes from an epoch on, each with its certificate. A client that trusts the set of that epoch can follow them to the current set. To continue, request the epoch after the last item. An empty list means that there are no more changes.",
    query: {
      from: integerParameter("The first epoch to return.", { min: 0, max: Epoch.max, defaultValue: 0 }),
    },
    responses: { 200: json("The changes in ascending order.", setChangesResponse) },
    problems: ["SET_CHANGES_PRUNED"],
    async handle({ chain }, { query: { from } }) {
      const items = await chain.setChanges(Epoch.of(from), SET_CHANGES_PAGE);
      if (items === undefined) throw new Problem("SET_CHANGES_PRUNED", `${from}`);
      return reply(setChangesResponse, { items });
    },
  }),
  route({
    method: "GET",
    path: "/v1/peers",
    visibility: "operator",
    description: "Lists connected peers with their penalty score (0 to 100), and active bans.",
    responses: { 200: json("The peers and bans.", peersResponse) },
    problems: ["NODE_UNRESPONSIVE"],
    async handle({ link }) {
      const { peers, bans } = await link.peers();
      const items = peers.map((peer) => ({ ...peer, since: nanosOf(peer.since) }));
      return reply(peersResponse, {
        items,
        bans: bans.map((ban) => ({ target: ban.target, reason: ban.reason, until: nanosOf(ban.until) })),
      });
    },
  }),
  route({
    method: "GET",
    path: "/v1/clocks",
    visibility: "operator",
    description:
      "Returns how many nanoseconds each validator's clock is ahead of this node's, measured from signed ping responses, with the round trip and the number of blocks that the validator is behind. Includes the uncertainty of the local clock if chrony reports it.",
    responses: { 200: json("The clock offsets.", clocksResponse) },
    problems: ["NODE_UNRESPONSIVE"],
    async handle({ link }) {
      const { uncertainty, lanes } = await link.clocks();
      const duration = uncertainty === undefined ? undefined : Duration.of(BigInt(uncertainty));
      return reply(clocksResponse, { uncertainty: duration, time: nanosOf(Date.now()), items: lanes });
    },
  }),
  route({
    method: "POST",
    path: "/v1/proofs/entries",
    visibility: "public",
    description: `Returns the Merkle proofs of up to ${EXCERPT_ENTRIES_MAX} keys under one state root, with the certificate that signs it (N-452). In members mode, the caller must be allowed to read every entry.`,
    body: {
      description: "A list of store keys.",
      raw: { bytesMax: KEYS_BYTES_MAX, read: (bytes) => parsedBody(decode(excerptKeys, bytes)) },
      json: {
        schema: excerptKeys,
        bytesMax: KEYS_BYTES_MAX,
        read: (body) => parsedBody(fromJson(excerptKeys, body)),
      },
    },
    responses: { 200: json("The proofs, in the order of the keys.", stateExcerpt) },
    problems: ["SIGN_IN_REQUIRED", "ACCESS_DENIED", "PROOF_PENDING", "NODE_UNRESPONSIVE"],
    async handle(service, { body: keys, viewer }) {
      for (const key of keys) requireProvable(service, viewer, key);
      const items = await certifiedProofs(service, keys);
      if (!items.every((it) => viewer.canSeeStored(it.key, it.value))) throw viewer.denial();
      const entries = items.map(({ key, value, proof }) => ({ key, value, proof }));
      return reply(stateExcerpt, { finality: must(items[0], "a proof").finality, entries });
    },
  }),
  route({
    method: "GET",
    path: "/v1/proofs/{key}",
    visibility: "public",
    description:
      "Returns a Merkle proof that a key has a value or is absent, with the certificate that signs the state root. The key is the two-byte keyspace number followed by the encoded key. In members mode, only callers that may read the entry get a proof.",
    parameters: {
      key: hexParameter("A store key in hex.", PROOF_KEY_MIN, PROOF_KEY_MAX),
    },
    responses: { 200: json("The proof.", proofResponse) },
    problems: ["SIGN_IN_REQUIRED", "ACCESS_DENIED", "PROOF_PENDING", "NODE_UNRESPONSIVE"],
    async handle(service, { path: { key }, viewer }) {
      requireProvable(service, viewer, key);
      const proof = await certifiedProof(service, key);
      // The entry may have changed hands while the proof was built.
      if (!viewer.canSeeStored(key, proof.value)) throw viewer.denial();
      return reply(proofResponse, proof);
    },
  }),
];
