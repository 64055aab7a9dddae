/** The parents, the minimum price and the royalty split of a version, from the ledger's own functions. */

import { InputError } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import {
  Amount,
  bytesToKey,
  compareBytes,
  equalBytes,
  ID_BYTES,
  type Id,
  idToText,
  toId,
} from "@touchmark/core";
import {
  ANCESTORS_MAX,
  BPS,
  catchRefusal,
  computePayoutTable,
  DEPTH_MAX,
  designs,
  designVersions,
  remixApprovals,
  type StateView,
  splitAmongAuthors,
  type Version,
} from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { suggest } from "../../runtime/task-runner.ts";

export interface RemixParent {
  readonly version: Id<"vers">;
  /** The parent's share of the price in basis points. The default is the least that the parent accepts. */
  readonly bps?: number | undefined;
}

export type Derivation = Pick<Version, "parents" | "depth" | "currency">;

/** What one author receives for each unit. */
export interface Royalty {
  readonly version: Id<"vers">;
  readonly payee: Id<"acct">;
  readonly amount: Amount;
}

/** Checks that the caller may derive a version in this currency from the parents (D-3). */
export async function deriveFrom(
  client: TaskClient,
  wanted: readonly RemixParent[],
  currency: string,
): Promise<Derivation> {
  const parents: Version["parents"][number][] = [];
  let depth = 0;
  for (const { version, bps: offered } of wanted) {
    const parent = await client.require(designVersions, version);
    const title = JSON.stringify(await versionTitle(client, version));
    await requireRemixable(client, version, parent, title);

    const bps = offered ?? parent.remixBps;
    if (bps < parent.remixBps) {
      throw new InputError(
        `${title} requires at least ${formatShare(parent.remixBps)} of a remix's price, but gets ${formatShare(bps)}`,
        "Raise the share, or leave it out to pay the minimum.",
        "PARENT_TERMS_UNMET",
      );
    }
    if (parent.currency !== currency && bps + parent.minIn > 0) {
      throw new InputError(
        `${title} earns its royalty in ${parent.currency}, not ${currency}`,
        `Price the remix in ${parent.currency}.`,
        "CURRENCY_MISMATCH",
      );
    }

    parents.push({ version, bps, minIn: parent.minIn });
    depth = Math.max(depth, parent.depth + 1);
  }

  const total = parents.reduce((sum, it) => sum + it.bps, 0);
  if (total > BPS) {
    throw new InputError(
      `the parents' shares total ${formatShare(total)}`,
      "Use fewer parents or smaller shares.",
    );
  }
  if (depth > DEPTH_MAX) throw lineageTooLarge();

  return { parents: parents.toSorted((a, b) => compareBytes(a.version, b.version)), depth, currency };
}

/** Whether a version's remix rule admits the caller. */
export async function mayRemix(client: TaskClient, id: Id<"vers">, parent: Version): Promise<boolean> {
  const me = await client.me();
  if (parent.remix === "open") return true;
  const { owner } = await client.require(designs, parent.design);
  if (equalBytes(owner, me)) return true;
  const approval = await client.get(remixApprovals, { version: id, designer: me });
  return approval !== undefined && equalBytes(approval.by, owner);
}

async function requireRemixable(client: TaskClient, id: Id<"vers">, parent: Version, title: string) {
  if (parent.status !== "LIVE") {
    throw new InputError(
      `${title} is ${parent.status}, so it cannot be remixed`,
      "Remix a LIVE version.",
      "WRONG_STATUS",
    );
  }

  if (await mayRemix(client, id, parent)) return;
  if (parent.remix === "none") {
    throw new InputError(
      `${title} does not allow remixes`,
      "Only its owner can derive from it.",
      "REMIX_REFUSED",
    );
  }

  const me = await client.me();
  const { owner } = await client.require(designs, parent.design);
  const name = await participantName(client, owner);
  throw new InputError(
    `${title} can be remixed only with its owner's approval`,
    `Ask ${name} to approve you.`,
    "REMIX_REFUSED",
    {
      fix: {
        ...suggest("design.approve-remix", idToText("vers", id), { designer: shortId("acct", me) }),
        by: name,
      },
    },
  );
}

function lineageTooLarge(): InputError {
  return new InputError(
    `a version may have at most ${ANCESTORS_MAX} ancestors in ${DEPTH_MAX} generations`,
    "Use parents that have fewer ancestors.",
    "LINEAGE_TOO_LARGE",
  );
}

/** A state in which all ancestors have been read with proofs. */
function ancestorsOf(client: TaskClient, { parents }: Derivation): Promise<StateView> {
  return withProvenState(client, (state) => {
    const ids = new Map(parents.map((it) => [bytesToKey(it.version), it.version]));
    for (const id of ids.values()) {
      for (const parent of state.get(designVersions, id)?.parents ?? []) {
        ids.set(bytesToKey(parent.version), parent.version);
      }
    }
    if (ids.size > ANCESTORS_MAX) throw lineageTooLarge();
    return state;
  });
}

/** Throws unless the price covers what the ancestors charge. The error states the lowest price that does. */
export async function requirePriceCovers(client: TaskClient, derivation: Derivation, price: Amount) {
  const state = await ancestorsOf(client, derivation);
  const unregistered = toId("vers", new Uint8Array(ID_BYTES));
  const refusalAt = (amount: number) =>
    catchRefusal(() => computePayoutTable(state, unregistered, derivation, Amount.of(amount)));

  const refusal = refusalAt(price);
  if (refusal === undefined) return;

  if (refusal.code === "CURRENCY_MISMATCH") {
    throw new InputError(
      `an ancestor earns its royalty in another currency than ${derivation.currency}`,
      "Price the remix in its ancestors' currency.",
      refusal.code,
    );
  }
  if (refusalAt(Amount.max) !== undefined) {
    throw new InputError("the ancestors' shares total more than 100%", "Use other parents.", refusal.code);
  }

  const accepted = lowestAccepted(price, (amount) => refusalAt(amount) === undefined);
  throw new InputError(
    `a price of ${await client.money(price, derivation.currency)} does not cover the royalties of the remixed designs`,
    `Set a price of at least ${await client.money(accepted, derivation.currency)}.`,
    refusal.code,
  );
}

/** Binary search between `refusedPrice` and the largest amount, which must be accepted. */
function lowestAccepted(refusedPrice: number, isAccepted: (price: number) => boolean): number {
  let refused = refusedPrice;
  let accepted: number = Amount.max;
  while (accepted - refused > 1) {
    const middle = refused + Math.floor((accepted - refused) / 2);
    if (isAccepted(middle)) accepted = middle;
    else refused = middle;
  }
  return accepted;
}

/** Who receives the price of one unit: the version's own authors first, and then its ancestors'. */
export async function royaltySplit(client: TaskClient, { table }: Version): Promise<readonly Royalty[]> {
  const royalties: Royalty[] = [];
  for (const { version, amount } of table) {
    const shares = splitAmongAuthors(await client.require(designVersions, version), amount);
    royalties.push(...shares.map((it) => ({ version, ...it })));
  }
  return royalties;
}
