/** The licence and the file that an order needs before anything is bought or made for it. */

import { InputError } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { designVersions, licences, type Terms } from "@touchmark/state";
import { hasPartConsent, type TaskClient, versionFiles } from "@touchmark/tasks/internal";
import {
  discardBytes,
  fetchFile,
  KEY_PENDING,
  liveFile,
  meetRestriction,
  readAccessTerms,
} from "@touchmark/tasks/internal/files";
import { readAddress } from "@touchmark/tasks/internal/messages";
import {
  checkPurchaseFile,
  checkPurchasePrice,
  isPurchase,
  readOrderedPart,
} from "@touchmark/tasks/internal/shop";
import {
  acceptOrder,
  addressWarning,
  leaveOrder,
  mayLeavePurchase,
  usableLicence,
} from "@touchmark/tasks/internal/trade";
import { type AgentContext, type FoundOrder, reserveCosts, withCheck } from "./context.ts";
import { Declined, declineInputError, Waiting } from "./declined.ts";
import type { Recipe } from "./recipe.ts";

/** A stated volume is rounded. The material is estimated from it, so the measured one must not be much larger. */
const VOLUME_RATIO_MAX = 1.01;

async function contentOf(client: TaskClient, version: Id<"vers">): Promise<Id<"file"> | undefined> {
  return (await versionFiles(client, version)).find((it) => it.role === "content")?.file;
}

/** Throws `Declined` unless the maker may make the units. Returns the licence, if the design is private and needs one. */
export async function requireLicence(
  { client, me }: AgentContext,
  { version, quantity }: Pick<Terms, "version" | "quantity">,
  { machines }: Pick<Recipe, "machines">,
  order?: Id<"ordr">,
): Promise<Id<"licn"> | undefined> {
  const { policy, status } = await client.require(designVersions, version);
  // accepting an order for the buyer's own part grants its licence.
  if (policy === "open" || status === "UNLISTED" || (await hasPartConsent(client, version, me))) {
    return undefined;
  }

  const licence = await usableLicence(client, order, { maker: me, version }, quantity);
  // A designer could win the bond by granting a licence that the agent cannot use.
  const only = licence && (await client.require(licences, licence)).machine;
  if (only !== undefined && !machines.some((it) => equalBytes(it, only))) {
    throw new Declined("your licence is for a machine that the agent cannot use for this design");
  }

  if (policy !== "private") return undefined;
  if (licence !== undefined) return licence;
  throw new Declined(`the owner of a private design must first grant a licence for ${quantity}`);
}

/** The most that reading the design's file costs. Throws `Declined` if the agent cannot read it. */
export async function accessFeeOf({ client, policy }: AgentContext, version: Id<"vers">): Promise<number> {
  const { status } = await client.require(designVersions, version);
  const file = status === "UNLISTED" ? undefined : await contentOf(client, version);
  if (file === undefined) return 0;
  const { record } = await liveFile(client, file).catch(declineInputError);
  await meetRestriction(client, record, undefined, []).catch(declineInputError);
  const { fee } = await readAccessTerms(client, record);
  if (fee !== undefined && fee.currency !== policy.currency) {
    throw new Declined(`the design has an access fee in ${fee.currency}`);
  }
  return fee?.amount ?? 0;
}

/** the buyer states the price of a shop order, and sends its address off the ledger. */
export async function checkShopOrder({ client }: AgentContext, { id, record }: FoundOrder): Promise<void> {
  if (!isPurchase(record)) return;
  const { size } = await readOrderedPart(client, id, record).catch(declineInputError);
  const warning =
    (await checkPurchasePrice(client, record, size)).warning ??
    addressWarning(await readAddress(client, id).catch(declineInputError));
  if (warning !== undefined) throw new Declined(warning);
}

/** Downloads the file. For a shop order, returns why the file is not as its price assumed. */
async function examine(client: TaskClient, { id, record }: FoundOrder): Promise<string | undefined> {
  if (!isPurchase(record)) {
    const file = await contentOf(client, record.terms.version);
    if (file !== undefined) await fetchFile(client, { file, save: discardBytes });
    return undefined;
  }
  const { warning, geometry } = await checkPurchaseFile(client, { order: id });
  const { size } = await readOrderedPart(client, id, record);
  return (
    warning ??
    (geometry.volume > VOLUME_RATIO_MAX * (size?.volume ?? 0) ? "The part is larger than stated." : undefined)
  );
}

/** Returns only once the order has its licence and the agent has read the file, so that it buys nothing in vain. */
export async function obtainDesign(ctx: AgentContext, order: FoundOrder): Promise<void> {
  const { client, policy, commitments } = ctx;
  const { id, record } = order;
  if (record.status !== "ACCEPTED" || (await commitments.find({ order: id }))?.hasFile) return;

  if (record.quota === 0) await requireLicence(ctx, record.terms, policy, id);
  // For an accepted order, this only attaches the licence.
  await acceptOrder(client, { order: id });

  const fee = await accessFeeOf(ctx, record.terms.version);
  await reserveCosts(ctx, order, { file: fee });

  const limited = withCheck(client, (operation) => {
    if (operation.kind !== "file.request" || !operation.fee) return;

    const isAsReserved = operation.fee.amount <= fee && operation.fee.currency === policy.currency;
    if (!isAsReserved) throw new Declined("the access fee has just changed");
  });
  const problem = await examine(limited, order).catch((error: unknown) => {
    if (!(error instanceof InputError)) throw error;
    if (error.code === "MODEL_INVALID") return `The file is unusable: ${error.message}.`;
    throw error.code === KEY_PENDING ? new Waiting(error.message) : error;
  });
  if (problem === undefined) return await commitments.change({ order: id }, { hasFile: true });

  if (!mayLeavePurchase(record, client)) {
    throw new Waiting(`a person must make or cancel the order. ${problem}`);
  }
  await leaveOrder(client, { order: id });
  ctx.log("withdraw", `Cancelled the order, which refunds the buyer. ${problem}`);
  throw new Waiting();
}
