/** D-10: granting, taking and revoking licences. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import {
  designVersions,
  kits,
  type Licence,
  licences,
  type Machine,
  machines,
  orders,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { viewerHasRole } from "../../records/checks.ts";
import { ownerOf, quotedTitle } from "../../records/design-lookup.ts";
import { participantName, resolve } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { designField, ownDesignField } from "./design-fields.ts";
import { OWN_KIT } from "./kits.ts";
import { licenceReport, submitLicence, unitsField, VALID_FOR } from "./licence-terms.ts";

const GRANTEE = field
  .participant("Maker", "The maker, which can then download the files", "maker")
  .flag("to");

const GRANT_TERMS = {
  validFor: VALID_FOR,
  machine: field
    .record(machines, {
      hint: "Limit the licence to this machine of the maker",
      async find(text, context) {
        const grantee = await context.valueOf(GRANTEE);
        const where = (it: Machine) => equalBytes(it.owner, grantee);
        return await resolve(context.client, machines, text, { where, that: "of this maker" });
      },
    })
    .optional()
    .under("Limits"),
  order: field
    .parsed<Id<"ordr">>("Order", "Limit the licence to the order with this full id", {
      argument: "id",
      // In members mode the licensor may not read the order, so it cannot be looked up by name.
      parse(text) {
        const id = idFromText("ordr", text);
        if (!isRejection(id)) return id;
        throw new InputError(`${text} is not the full id of an order`, "Ask the maker for the id.");
      },
    })
    .optional()
    .under("Limits"),
};

export const grantLicence = task({
  name: "design.licence.grant",
  operations: ["licence.grant"],
  audience: ["designer"],
  title: "Grant licence",
  summary: "Let a maker download and make your design",
  examples: ['"Wheel hub" --to mia --quantity 10 --as ada'],
  input: {
    version: ownDesignField((it) => it.policy !== "open"),
    grantee: GRANTEE,
    quota: unitsField("Units that may be made", "How many units the maker may make")
      .optional()
      .flag("quantity"),
    scrap: unitsField("Scrap units", "How many failed units do not count and pay no royalty").optional(),
    tests: unitsField("Test units", "How many test units the maker may make without royalties").optional(),
    ...GRANT_TERMS,
  },
  execute: (client, { version, quota = 0, scrap = 0, tests = 0, validFor, ...limits }, run) =>
    submitLicence(run, () => {
      if (quota + tests === 0) {
        throw new InputError("the licence would allow no units", "Give a number of units, or of test units.");
      }
      const subject = { kind: "version", id: version } as const;
      return op("licence.grant", { ...limits, subject, quota, scrap, tests, until: client.after(validFor) });
    }),
  report: ({ input, shown }) =>
    licenceReport(
      `Granted ${shown.grantee} a licence for ${shown.version}.`,
      idToText("vers", input.version),
      shown.grantee,
    ),
  output: (out) => ({ licence: out.id("Licence", "licn", (it) => it.result.licence) }),
});

export const grantKitLicence = task({
  name: "design.licence.grant-kit",
  operations: ["licence.grant"],
  audience: ["maker"],
  title: "Grant a kit licence",
  summary: "Let a maker download the files of your kit",
  examples: ['"Wheel hub" --to max --as mia'],
  input: { kit: OWN_KIT, grantee: GRANTEE, ...GRANT_TERMS },
  execute: (client, { kit, validFor, ...limits }, run) =>
    submitLicence(run, () => {
      const allowance = { quota: 0, scrap: 0, tests: 0, until: client.after(validFor) };
      return op("licence.grant", { ...limits, ...allowance, subject: { kind: "kit", id: kit } });
    }),
  report: ({ input, shown }) =>
    licenceReport(
      `Granted ${shown.grantee} a licence for your kit.`,
      idToText("kit", input.kit),
      shown.grantee,
    ),
  output: (out) => ({ licence: out.id("Licence", "licn", (it) => it.result.licence) }),
});

export const takeLicence = task({
  name: "design.licence.take",
  operations: ["licence.take"],
  audience: ["maker"],
  title: "Take a licence",
  summary: "Take a licence for a design whose policy is licensed",
  details:
    "The licence is free. Royalties are due for each unit made. Accepting an order takes a licence by itself.",
  examples: ['"Wheel hub" --quantity 10 --as mia'],
  input: {
    version: designField(
      (it, viewer) => it.status === "LIVE" && it.policy === "licensed" && viewerHasRole(viewer, "maker"),
    ),
    quota: unitsField("Units", "How many units you may make").flag("quantity"),
    validFor: VALID_FOR,
    order: field
      .record(orders, {
        hint: "Limit the licence to one order that you accepted",
        where: (it, { isMe }) => isMe(it.terms.maker),
      })
      .optional(),
  },
  execute: (client, { validFor, ...terms }, run) =>
    submitLicence(run, async () => {
      await requireLicensedPolicy(client, terms.version, terms.quota);
      return op("licence.take", { ...terms, until: client.after(validFor) });
    }),
  report: ({ input, shown }) =>
    licenceReport(`Took a licence for ${shown.quota} × ${shown.version}.`, idToText("vers", input.version)),
  output: (out) => ({ licence: out.id("Licence", "licn", (it) => it.result.licence) }),
});

async function requireLicensedPolicy(client: TaskClient, version: Id<"vers">, quota: number): Promise<void> {
  const { policy } = await client.require(designVersions, version);
  if (policy === "licensed") return;

  const title = await quotedTitle(client, version);
  const id = idToText("vers", version);
  if (policy === "open") {
    throw new InputError(`${title} is open, so it needs no licence`, "", "WRONG_STATUS", {
      fix: suggest("file.download", id),
    });
  }

  const owner = await participantName(client, await ownerOf(client, version));
  const values = { grantee: shortId("acct", await client.me()), quota: `${quota}` };
  throw new InputError(
    `${title} is private, so only its owner can grant a licence`,
    `Ask ${owner} for one.`,
    "LICENCE_GRANT_REQUIRED",
    { fix: { ...suggest("design.licence.grant", id, values), by: owner } },
  );
}

async function mayRevoke(
  { status, subject, grantor, grantee, stoppedBy }: Licence,
  { client, isMe }: Viewer,
): Promise<boolean> {
  // D-10: a design's new owner can stop the orders and bids under a licence that has ended.
  if (status !== "ACTIVE" && (stoppedBy !== undefined || isMe(grantor))) return false;
  if (status === "ACTIVE" && isMe(grantee)) return true;
  return isMe(
    subject.kind === "kit"
      ? (await client.require(kits, subject.id)).author
      : await ownerOf(client, subject.id),
  );
}

const HOLDER = field
  .participant("Holder", "The licence's holder, if the design has several licences")
  .optional()
  .hiddenBy("licence");

export const revokeLicence = task({
  name: "design.licence.revoke",
  operations: ["licence.revoke"],
  audience: ["designer", "maker"],
  title: "Revoke the licence",
  summary: "End a licence for your design or kit, or one that you hold",
  details:
    "Units that are already reserved for an order or a job can still be made, unless you have bought the design since.",
  examples: ['"Wheel hub" --holder mia --as ada'],
  input: {
    licence: field
      .record(licences, {
        where: mayRevoke,
        async find(text, context, fits) {
          const holder = await context.valueOf(HOLDER);
          const where = (it: Licence, id: Id<"licn">) =>
            (holder === undefined || equalBytes(it.grantee, holder)) && fits(it, id);
          return await resolve(context.client, licences, text, { where, that: "that you can revoke" });
        },
      })
      .positional(),
    holder: HOLDER,
  },
  execute: (_, { licence }, run) => run.submitOnly(() => op("licence.revoke", { licence })),
  async report({ client, input }) {
    const { grantee, version } = await client.require(licences, input.licence);
    return {
      message: `Revoked ${await participantName(client, grantee)}'s licence for ${await quotedTitle(client, version)}.`,
      next: [suggest("design.licence.list")],
    };
  },
});
