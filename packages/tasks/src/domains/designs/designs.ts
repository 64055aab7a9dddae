/** Changes to a published design: its price and status, remix approvals and authors' shares. */

import { InputError, op } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { designVersions, remixApprovals } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { quotedTitle, requireOwnVersion } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { designField, ownDesignField, versionReport } from "./design-fields.ts";
import { requirePriceCovers } from "./design-royalties.ts";

export const repriceDesign = task({
  name: "design.reprice",
  operations: ["design.reprice"],
  audience: ["designer"],
  title: "Change royalty",
  summary: "Change the royalty per unit for new orders",
  examples: ['"Wheel hub" --price 3 --as ada'],
  input: {
    version: ownDesignField((it) => it.part === undefined),
    price: field.money(
      "New royalty per unit",
      "The new royalty for each unit. Existing orders keep their royalty, and makers' current offers end",
      { mayBeZero: true },
    ),
  },
  initial: {
    from: "version",
    isEdit: true,
    async read(client, id) {
      const { price, currency } = await client.require(designVersions, id);
      return { price: await amountEntry(client, price, currency) };
    },
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      await requirePriceCovers(client, await requireOwnVersion(client, input.version), input.price);
      return op("design.reprice", input);
    }),
  report: ({ input, shown }) =>
    versionReport(input.version, `${shown.version} now costs ${shown.price} per unit.`),
});

export const retireDesign = task({
  name: "design.retire",
  operations: ["design.retire"],
  audience: ["designer"],
  title: "Retire",
  summary: "Stop new orders and remixes of a version, permanently",
  examples: ['"Wheel hub" --as ada'],
  input: { version: ownDesignField() },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { seq } = await requireOwnVersion(client, input.version);
      await client.confirm({
        title: `Retire version ${seq} of ${await quotedTitle(client, input.version)}`,
        lines: [],
        notes: [
          "This cannot be undone, and its file can never be published again. Existing orders continue.",
        ],
      });
      return op("design.retire", input);
    }),
  async report({ client, input: { version }, shown }) {
    const { seq } = await client.require(designVersions, version);
    return versionReport(version, `Retired version ${seq} of ${shown.version}.`);
  },
});

export const approveRemix = task({
  name: "design.approve-remix",
  operations: ["design.approveRemix"],
  audience: ["designer"],
  title: "Approve remix",
  summary: "Let a designer remix a design whose remixes need your approval",
  examples: ['"Wheel hub" --designer ben --as ada'],
  input: {
    version: ownDesignField((it) => it.remix === "approval"),
    designer: field.participant("Designer", "The designer who may remix it while you own it", "designer"),
    isWithdrawn: field.flag("Withdraw the approval", "Existing remixes are not affected").flag("withdraw"),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const approval = await client.get(remixApprovals, { version: input.version, designer: input.designer });
      if (!input.isWithdrawn && approval !== undefined && equalBytes(approval.by, await client.me())) {
        throw new InputError(
          `${await participantName(client, input.designer)} may already remix ${await quotedTitle(client, input.version)}`,
          "No further approval is needed.",
          "DUPLICATE",
        );
      }
      return op("design.approveRemix", input);
    }),
  report: ({ input, shown }) => ({
    message: `${shown.designer} may ${input.isWithdrawn ? "no longer" : "now"} remix ${shown.version}.`,
    next: input.isWithdrawn
      ? []
      : [
          {
            ...suggest("design.create", undefined, { parents: shortId("vers", input.version) }),
            by: shown.designer,
          },
        ],
  }),
});

export const assignShare = task({
  name: "design.assign",
  operations: ["design.assign"],
  audience: ["designer"],
  title: "Assign your share",
  summary: "Give your share of a version's royalties to another participant",
  examples: ['"Wheel hub" --to ben --as ada'],
  input: {
    version: designField(({ authors }, { isMe }) => authors.some((it) => isMe(it.payee))),
    to: field.participant("Receiver", "The receiver of your future royalties"),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const me = await client.me();
      const { authors, seq } = await client.require(designVersions, input.version);
      const title = `version ${seq} of ${await quotedTitle(client, input.version)}`;
      const share = authors.find((it) => equalBytes(it.payee, me));
      if (share === undefined) {
        throw new InputError(
          `you have no share of ${title}`,
          "The design's page lists its authors.",
          "NOT_YOURS",
          { fix: suggest("design.show", idToText("vers", input.version)) },
        );
      }
      await client.confirm({
        title: `Assign your share of ${title}`,
        lines: [
          { label: `${await participantName(client, input.to)} receives`, value: formatShare(share.bps) },
        ],
        notes: [
          "All future royalties of this share go to the receiver. Only the receiver can assign it back.",
        ],
      });
      return op("design.assign", input);
    }),
  report: ({ input, shown }) =>
    versionReport(input.version, `Assigned your share of ${shown.version} to ${shown.to}.`),
});

/** D-11: the caller confirms that it is an author of a design. */
export const confirmAuthorship = task({
  name: "design.confirm",
  operations: ["design.confirm"],
  audience: ["designer"],
  title: "Show me as an author",
  summary: "Agree to be shown as an author of a version that names you",
  details: "You receive your royalties without this, but passports do not name you.",
  examples: ['"Wheel hub" --as ben'],
  input: { version: designField((it, { isMe }) => it.unconfirmedAuthors.some(isMe)) },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { confirmedAuthors, seq } = await client.require(designVersions, input.version);
      const title = `version ${seq} of ${await quotedTitle(client, input.version)}`;
      const me = await client.me();
      if (confirmedAuthors.some((it) => equalBytes(it, me))) {
        throw new InputError(
          `you are already shown as an author of ${title}`,
          "Nothing needs to be done.",
          "DUPLICATE",
        );
      }
      const notes = ["Passports of its units will name you as a designer. This cannot be undone."];
      await client.confirm({ title: `Be shown as an author of ${title}`, lines: [], notes });
      return op("design.confirm", input);
    }),
  report: ({ input, shown }) =>
    versionReport(input.version, `You are now shown as an author of ${shown.version}.`),
});
