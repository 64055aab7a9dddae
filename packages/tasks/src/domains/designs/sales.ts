/** The sale of a design with all its versions. */

import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { designs, designVersions, type Price } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { requireActingAs } from "../../records/checks.ts";
import { pendingDesignOffer, quotedTitle, requireOwnDesign } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import {
  hasDirectFiles,
  prepareKeysForSale,
  rekeyBoughtFiles,
  requireReadableFiles,
  versionsOf,
} from "../files/rekey.ts";
import { designField, isOwner, versionReport } from "./design-fields.ts";

const SHARES_STAY =
  "The new owner controls prices, licences and files. The authors keep their royalty shares.";

function formatPrice(client: TaskClient, price: Price): Promise<string> {
  return price === undefined ? Promise.resolve("nothing") : client.money(price.amount, price.currency);
}

export const createDesignSale = task({
  name: "design.sale.create",
  operations: ["design.offer", "file.rekey"],
  audience: ["designer"],
  title: "Sell the design",
  summary: "Offer to sell a design with all its versions",
  details:
    "The buyer gets the keys of the encrypted files only after paying, unless you share them. The authors keep their royalty shares. To hand over yours, also assign it.",
  examples: ['"Wheel hub" --to ben --price 500 --as ada'],
  input: {
    version: designField(
      async (it, viewer) =>
        it.part === undefined &&
        (await isOwner(it, viewer)) &&
        !(await pendingDesignOffer(viewer.client, it.design)),
    ),
    to: field.participant("Buyer"),
    price: field.money("Price", "What the buyer pays, or 0 for a gift", { mayBeZero: true }),
    currency: field.currency("The currency of the price, if it is not the design's"),
    validFor: field.deadline("Valid for", "How long the buyer can accept").default("7d").flag("valid"),
    sharesKeys: field
      .flag("Share the keys", "Let the buyer check the files first. It can then read them without paying")
      .flag("share-keys"),
  },
  execute: (client, { version, to, price: amount, currency, validFor, sharesKeys }, run) =>
    run.submitOnly(async () => {
      const price = amount === 0 ? undefined : { amount, currency };
      const { design } = await client.require(designVersions, version);
      const { head } = await requireOwnDesign(client, design);
      const buyer = await participantName(client, to);
      if (!sharesKeys && (await hasDirectFiles(client, design))) {
        throw new InputError(
          `no custodian could give ${buyer} the design's keys`,
          "Share the keys with the offer.",
        );
      }

      await client.confirmNow({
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
      return () => op("design.offer", { design, to, price, until: client.after(validFor) });
    }),
  report: ({ input, shown }) => ({
    message: `Offered ${shown.version} to ${shown.to}.`,
    next: [{ ...suggest("design.sale.accept", idToText("vers", input.version)), by: shown.to }],
  }),
});

type Party = "owner" | "to";

function offeredField(party: Party) {
  return designField(async (version, viewer) => {
    const offer = await pendingDesignOffer(viewer.client, version.design);
    return offer !== undefined && (party === "to" ? viewer.isMe(offer.to) : await isOwner(version, viewer));
  });
}

async function requireOffer(client: TaskClient, id: Id<"dsgn">) {
  const design = await client.require(designs, id);
  const title = await quotedTitle(client, design.head);
  const offer = await pendingDesignOffer(client, id);
  if (offer !== undefined) return { ...design, ...offer, title };
  throw new InputError(`${title} is not on offer`, "Its owner must first offer it.", "WRONG_STATUS");
}

export const acceptDesignSale = task({
  name: "design.sale.accept",
  localReason: "severalSteps",
  operations: ["design.accept", "file.rekey"],
  audience: ["designer"],
  title: "Buy the design",
  summary: "Buy a design that was offered to you",
  details:
    "Each of the design's files is first decrypted with the key that the seller shared. If that fails, you pay nothing. After the purchase, you get your own copy of each key.",
  examples: ['"Wheel hub" --as ben'],
  input: {
    version: offeredField("to"),
    isUnchecked: field
      .flag("Do not check the files", "Buy without checking the files. You get no refund if one is unusable")
      .flag("unchecked"),
  },
  inbox: ["design.accept"],
  async execute(client, { version, isUnchecked }, run) {
    const { design } = await client.require(designVersions, version);
    await run.submitOnly(
      async () => {
        const { title, owner, head, current, to, price, offeredAt } = await requireOffer(client, design);
        if (!equalBytes(to, await client.me())) {
          throw new InputError(
            `${title} is offered to ${await participantName(client, to)}`,
            "Only the receiver can accept.",
            "NOT_YOURS",
          );
        }
        if (!isUnchecked || (await hasDirectFiles(client, design))) {
          await requireReadableFiles(client, design);
        }

        const contested = (await versionsOf(client, design)).filter((it) => it.record.status === "CONTESTED");
        await client.confirm({
          terms: termsDigest(design, head, current, price, offeredAt),
          title: `Become the owner of ${title}`,
          lines: [
            {
              label: `You pay ${await participantName(client, owner)}`,
              value: await formatPrice(client, price),
            },
            { label: "Available versions", value: `${current}` },
          ],
          notes: [
            SHARES_STAY,
            isUnchecked
              ? "You have not checked the files. You get no refund if a file is missing or does not decrypt."
              : "Every encrypted file decrypts and matches its digest.",
            ...contested.map((it) => `Version ${it.record.seq} is contested, and an arbiter may retire it.`),
          ],
        });

        return op("design.accept", { design, head, current, price, offeredAt });
      },
      { isLast: false },
    );
    await rekeyBoughtFiles(client, design);
  },
  report: ({ input, shown }) => versionReport(input.version, `You now own ${shown.version}.`),
});

function endOffer(party: Party) {
  return (client: TaskClient, { version }: { readonly version: Id<"vers"> }, run: Run) =>
    run.submitOnly(async () => {
      const { design } = await client.require(designVersions, version);
      await requireActingAs(client, [(await requireOffer(client, design))[party]], "do this");
      return op("design.rescind", { design });
    });
}

export const cancelDesignSale = task({
  name: "design.sale.cancel",
  operations: ["design.rescind"],
  audience: ["designer"],
  title: "Cancel the sale",
  summary: "Cancel your offer to sell a design",
  examples: ['"Wheel hub" --as ada'],
  input: { version: offeredField("owner") },
  execute: endOffer("owner"),
  report: ({ input, shown }) => versionReport(input.version, `Cancelled the offer of ${shown.version}.`),
});

export const rejectDesignSale = task({
  name: "design.sale.reject",
  operations: ["design.rescind"],
  audience: ["designer"],
  title: "Reject the offer",
  summary: "Reject a design that was offered to you",
  examples: ['"Wheel hub" --as ben'],
  input: { version: offeredField("to") },
  inbox: ["design.accept"],
  execute: endOffer("to"),
  report: ({ input, shown }) => versionReport(input.version, `Rejected the offer of ${shown.version}.`),
});
