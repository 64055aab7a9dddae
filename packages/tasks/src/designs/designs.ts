/** Changes to a published design: its price and status, remix approvals, authors' shares and its sale. */

import { InputError, op } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { type Amount, type Duration, equalBytes, type Id } from "@touchmark/core";
import { designs, designVersions, type Price, remixApprovals } from "@touchmark/state";
import { prepareKeysForSale, rekeyBoughtFiles, requireReadableFiles, versionsOf } from "../files/rekey.ts";
import { requireActingAs } from "../records/checks.ts";
import {
  pendingDesignOffer,
  quotedTitle,
  requireOwnDesign,
  requireOwnVersion,
} from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { requirePriceCovers } from "./design-royalties.ts";

interface VersionInput {
  readonly version: Id<"vers">;
}

interface DesignInput {
  readonly design: Id<"dsgn">;
}

export async function repriceDesign(
  client: WorkflowClient,
  input: VersionInput & { readonly price: Amount },
) {
  await client.submit("design.reprice", input, async () => {
    await requirePriceCovers(client, await requireOwnVersion(client, input.version), input.price);
    return op("design.reprice", input);
  });
}

export async function retireDesign(client: WorkflowClient, input: VersionInput): Promise<void> {
  await client.submit("design.retire", input, async () => {
    const { seq } = await requireOwnVersion(client, input.version);
    await client.confirm({
      title: `Retire version ${seq} of ${await quotedTitle(client, input.version)}`,
      lines: [],
      notes: ["This cannot be undone, and its file can never be published again. Existing orders continue."],
    });
    return op("design.retire", input);
  });
}

export async function approveRemix(
  client: WorkflowClient,
  input: VersionInput & { readonly designer: Id<"acct"> },
) {
  await client.submit("design.approveRemix", input, async () => {
    const { remix } = await requireOwnVersion(client, input.version);
    const title = await quotedTitle(client, input.version);
    if (remix === "open")
      throw new InputError(`anyone may already remix ${title}`, "No approval is needed.", "WRONG_STATUS");
    if (remix === "none")
      throw new InputError(
        `${title} does not allow remixes`,
        "Publish a revision with `--remix approval`.",
        "WRONG_STATUS",
      );
    if ((await client.get(remixApprovals, input)) !== undefined)
      throw new InputError(
        `${await participantName(client, input.designer)} may already remix ${title}`,
        "No further approval is needed.",
        "DUPLICATE",
      );
    return op("design.approveRemix", input);
  });
}

/** Gives the caller's whole share of a version's royalties to another participant. */
export async function assignShare(client: WorkflowClient, input: VersionInput & { readonly to: Id<"acct"> }) {
  await client.submit("design.assign", input, async () => {
    const me = await client.me();
    const { authors, seq } = await client.require(designVersions, input.version);
    const title = `version ${seq} of ${await quotedTitle(client, input.version)}`;
    const share = authors.find((it) => equalBytes(it.payee, me));
    if (share === undefined)
      throw new InputError(
        `you have no share of ${title}`,
        `See its authors with \`touchmark design show ${shortId("vers", input.version)}\`.`,
        "NOT_YOURS",
      );
    await client.confirm({
      title: `Assign your share of ${title}`,
      lines: [
        { label: `${await participantName(client, input.to)} receives`, value: formatShare(share.bps) },
      ],
      notes: ["All future royalties of this share go to the receiver. Only the receiver can assign it back."],
    });
    return op("design.assign", input);
  });
}

/** D-11: agrees to be shown as an author of a version whose registration named the caller. */
export async function confirmAuthorship(client: WorkflowClient, input: VersionInput): Promise<void> {
  await client.submit("design.confirm", input, async () => {
    const { confirmedAuthors, unconfirmedAuthors, seq } = await client.require(designVersions, input.version);
    const title = `version ${seq} of ${await quotedTitle(client, input.version)}`;
    await requireActingAs(
      client,
      [...confirmedAuthors, ...unconfirmedAuthors],
      `be shown as an author of ${title}`,
    );
    const me = await client.me();
    if (confirmedAuthors.some((it) => equalBytes(it, me)))
      throw new InputError(
        `you are already shown as an author of ${title}`,
        "Nothing needs to be done.",
        "DUPLICATE",
      );
    const notes = ["Passports of its units will name you as a designer. This cannot be undone."];
    await client.confirm({ title: `Be shown as an author of ${title}`, lines: [], notes });
    return op("design.confirm", input);
  });
}

const SHARES_STAY =
  "The new owner controls prices, licences and files. The authors keep their royalty shares.";

function formatPrice(client: WorkflowClient, price: Price): Promise<string> {
  return price === undefined ? Promise.resolve("nothing") : client.money(price.amount, price.currency);
}

export interface OfferDesignInput extends DesignInput {
  readonly to: Id<"acct">;
  /** Undefined for a gift. */
  readonly price: Price;
  readonly validFor: Duration;
  /** Lets the buyer check the files before it pays. It can then also read them without buying. */
  readonly sharesKeys?: boolean | undefined;
}

export async function offerDesign(client: WorkflowClient, input: OfferDesignInput): Promise<void> {
  const { design, to, price, validFor, sharesKeys = false } = input;
  await client.submit("design.offer", input, async () => {
    const { head } = await requireOwnDesign(client, design);
    const buyer = await participantName(client, to);
    await client.confirm({
      title: `Offer ${await quotedTitle(client, head)} with all its versions to ${buyer}`,
      lines: [{ label: `${buyer} pays you`, value: await formatPrice(client, price) }],
      notes: [
        SHARES_STAY,
        sharesKeys
          ? `${buyer} gets the keys of the encrypted files now, and can read and keep the files without paying.`
          : `The offer gives ${buyer} no keys, so ${buyer} cannot check the encrypted files before paying.`,
      ],
    });
    await prepareKeysForSale(client, design, sharesKeys ? to : undefined);
    return op("design.offer", { design, to, price, until: client.after(validFor) });
  });
}

async function requireOffer(client: WorkflowClient, id: Id<"dsgn">) {
  const design = await client.require(designs, id);
  const title = await quotedTitle(client, design.head);
  const offer = await pendingDesignOffer(client, id);
  if (offer !== undefined) return { ...design, ...offer, title };
  throw new InputError(
    `${title} is not on offer`,
    `Its owner can offer it with \`touchmark design offer ${shortId("dsgn", id)} --to PARTICIPANT\`.`,
    "WRONG_STATUS",
  );
}

export interface AcceptDesignInput extends DesignInput {
  /** Buys without decrypting the design's files first. */
  readonly isUnchecked?: boolean | undefined;
}

export async function acceptDesign(client: WorkflowClient, input: AcceptDesignInput): Promise<void> {
  await client.submit("design.accept", input, async () => {
    const { title, owner, head, current, to, price, offeredAt } = await requireOffer(client, input.design);
    if (!equalBytes(to, await client.me()))
      throw new InputError(
        `${title} is offered to ${await participantName(client, to)}`,
        "Only the receiver can accept.",
        "NOT_YOURS",
      );
    if (input.isUnchecked !== true) await requireReadableFiles(client, input.design);
    const contested = (await versionsOf(client, input.design)).filter(
      (it) => it.record.status === "CONTESTED",
    );
    await client.confirm({
      title: `Become the owner of ${title}`,
      lines: [
        { label: `You pay ${await participantName(client, owner)}`, value: await formatPrice(client, price) },
        { label: "Available versions", value: `${current}` },
      ],
      notes: [
        SHARES_STAY,
        input.isUnchecked === true
          ? "You have not checked the files. You get no refund if a file is missing or does not decrypt."
          : "Every encrypted file decrypts and matches its digest.",
        ...contested.map((it) => `Version ${it.record.seq} is contested, and an arbiter may retire it.`),
      ],
    });
    return op("design.accept", { design: input.design, head, current, price, offeredAt });
  });
  await rekeyBoughtFiles(client, input.design);
}

/** Ends an offer, as its owner or its receiver. */
export async function rescindDesignOffer(client: WorkflowClient, input: DesignInput): Promise<void> {
  await client.submit("design.rescind", input, async () => {
    await requireOffer(client, input.design);
    return op("design.rescind", input);
  });
}
