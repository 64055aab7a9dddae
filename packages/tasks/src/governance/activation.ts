/** N-375: chooses the height of a ledger version's activation, and reports whether the validators are ready. */

import { getLedgerVersions, listBlocks } from "@touchmark/api";
import { ApiError, InputError } from "@touchmark/client";
import { timeToText } from "@touchmark/client/text";
import { Duration, Height, SECOND } from "@touchmark/core";
import { type Action, validators } from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";

export type ActivationAction = Extract<Action, { kind: "version.activate" }>;

/** V-3: an idle network makes a block this often. */
const IDLE_INTERVAL = 60n * SECOND;
/** The block rate is averaged over this many blocks, if the node has them. */
const RATE_BLOCKS = 1_000_000;
const RECENT_BLOCKS = 1_000;
/** Besides one for each vote: the blocks that open and execute the proposal, and a margin. */
const PROPOSAL_BLOCKS = 4;

/** The average time between blocks, as the node reports it. */
async function blockInterval({ api }: TaskClient): Promise<bigint> {
  const { items } = await api.call(listBlocks, { limit: RECENT_BLOCKS });
  const [latest] = items;
  if (latest === undefined) return IDLE_INTERVAL;
  const before = Height.of(Math.max(2, latest.height - RATE_BLOCKS));
  const old = await api.call(listBlocks, { before, limit: 1 }).catch((error: unknown) => {
    if (error instanceof ApiError && error.code === "BLOCK_PRUNED") return undefined;
    throw error;
  });
  const first = old?.items[0] ?? items.at(-1) ?? latest;
  if (first.height >= latest.height) return IDLE_INTERVAL;
  const interval = (latest.horizon - first.horizon) / BigInt(latest.height - first.height);
  return interval > 0n && interval < IDLE_INTERVAL ? interval : IDLE_INTERVAL;
}

/**
 * The height that the chain will reach after `notice` at its average block rate. The default is twice the
 * delay between a proposal's passing and its execution, which leaves as long again for the vote.
 */
export async function activationHeight(client: TaskClient, notice?: Duration): Promise<Height> {
  const wait = notice ?? 2n * (await client.parameter("versionDelay"));
  const [{ height }, status] = await Promise.all([client.ledgerVersions(), client.api.status()]);
  const blocks = Number(wait / (await blockInterval(client)));
  return Height.of(height + blocks + status.validators + PROPOSAL_BLOCKS);
}

/** Throws if the ledger would refuse to open the proposal. */
export async function checkActivation(client: TaskClient, action: ActivationAction): Promise<void> {
  const { active, scheduled, height } = await client.ledgerVersions();
  const latest = scheduled.at(-1);
  if (action.version <= (latest?.version ?? active))
    throw new InputError(
      latest === undefined
        ? `this network already runs ledger version ${active}`
        : `ledger version ${latest.version} is already scheduled for block ${latest.from}`,
      "Only a later version can be activated.",
      "VERSION_ORDER",
    );
  if (action.height <= height)
    throw new InputError(
      `the chain is at height ${height}, so it has passed height ${action.height}`,
      "Choose a later height, or leave the height out to have one chosen.",
      "HEIGHT_PASSED",
    );
}

export interface ActivationOutlook {
  /** For example "in 120 blocks, about 2027-01-31 12:00". */
  readonly expected: string;
  /** For example "3 of 4 validators support version 2". */
  readonly support: string;
  readonly warnings: readonly string[];
}

/** N-373: uses the reports of the node and the validators, which are not proven. */
export async function activationOutlook(
  client: TaskClient,
  { version, height }: Pick<ActivationAction, "version" | "height">,
  hasPassed: boolean,
): Promise<ActivationOutlook> {
  const [status, { validators: reports }] = await Promise.all([
    client.api.status(),
    client.api.call(getLedgerVersions),
  ]);
  const blocks = Math.max(0, height - status.finalHeight);
  const wait = Duration.of(BigInt(blocks) * (await blockInterval(client)));
  const namesOf = async (items: typeof reports) => {
    const records = await Promise.all(items.map(({ key }) => client.get(validators, key)));
    const names = records.flatMap((it) =>
      it === undefined ? [] : [participantName(client, it.participant)],
    );
    return (await Promise.all(names)).sort().join(", ");
  };
  const outdated = reports.filter((it) => it.supported !== undefined && it.supported < version);
  const unknown = reports.filter((it) => it.supported === undefined);
  const ready = reports.length - outdated.length - unknown.length;
  const faultsMax = Math.floor((status.validators - 1) / 3);
  const warnings = [
    outdated.length > 0 &&
      `These validators must upgrade before block ${height}: ${await namesOf(outdated)}.`,
    outdated.length > faultsMax && "Unless they do, the whole network stops at that block.",
    unknown.length > 0 && `These validators did not report their version: ${await namesOf(unknown)}.`,
    !hasPassed &&
      wait <= (await client.parameter("versionDelay")) &&
      `At the average block rate, block ${height} comes before the proposal can execute. The proposal then fails.`,
  ];
  return {
    expected: `in ${blocks} blocks, around ${timeToText(client.after(wait))} at the average block rate`,
    support: `${ready} of ${status.validators} validators are known to support version ${version}`,
    warnings: warnings.filter((it) => it !== false),
  };
}
