/** N-480: discloses one unit, lot or certificate of a channel. */

import { InputError, op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import {
  DISCLOSURE_EXTRAS,
  type DisclosureReport,
  type DisclosureRequest,
  disclosureProofOf,
  disclosureUrl,
  EVIDENCE_BYTES_MAX,
  evidenceToJson,
  type PreparedDisclosure,
  prepareDisclosure,
  type ReportRow,
  reportOf,
  revealedRecalls,
  type VerifiedDisclosure,
} from "@touchmark/client/light";
import { formatSize, formatTimestamp } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, type Json, must } from "@touchmark/core";
import {
  certificates,
  channels,
  type DisclosureSubject,
  disclosedKey,
  disclosureIdOf,
  disclosures,
  type Op,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { resolve } from "../../records/names.ts";
import { resolveAnyLot, resolveUnit, type UnitPreference } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import type { Summary } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import {
  type ChannelClients,
  channelClientOf,
  channelField,
  mainChainOf,
  memberField,
} from "./channel-field.ts";
import { ownChannelId, verifiedClientsOf } from "./transfers.ts";

export interface PublishedDisclosure {
  readonly id: Id<"dscl">;
  /** The passport on the main chain's node. */
  readonly url: string;
}

/** Finds a lot or a certificate by its id or an id prefix, and a unit also by its serial number. */
async function resolveDisclosureSubject(
  channel: TaskClient,
  text: string,
  preference?: UnitPreference,
): Promise<DisclosureSubject> {
  if (text.startsWith("lot1")) return { kind: "lot", id: (await resolveAnyLot(channel, text)).id };
  if (text.startsWith("cert1")) {
    return { kind: "certificate", id: (await resolve(channel, certificates, text)).id };
  }
  return { kind: "unit", id: (await resolveUnit(channel, text, preference)).id };
}

/** The id that the subject has on the main chain once it is disclosed. */
export async function disclosureIdIn(
  { main, channel }: ChannelClients,
  subject: DisclosureSubject,
): Promise<Id<"dscl">> {
  return disclosureIdOf(main.light.chain, await ownChannelId(channel), subject);
}

function rowText([label, value]: ReportRow): string {
  return `${label}: ${typeof value === "string" ? value : formatTimestamp(value)}`;
}

/** A disclosure cannot be taken back, so its author must first see the result that readers will get. */
function resultNotes({ result, reasons, warnings }: DisclosureReport): readonly string[] {
  const failure = [
    `WARNING: readers will see "${result}", and the passport will advise them not to rely on this record:`,
    ...reasons.map((it) => `- ${it}`),
  ];
  return [...(result === "vouched" ? [] : failure), ...warnings.map((it) => `Readers will be warned: ${it}`)];
}

/** The confirmation, which lists everything that the evidence reveals. */
export function disclosureSummary({ evidence, verified }: PreparedDisclosure, audience: string): Summary {
  const report = reportOf(verified);
  const { name, channel, result, sections, vouchers } = report;
  const kinds = [...new Set(verified.contents.thread?.map((it) => it.kind))];
  const otherRecalls = revealedRecalls(evidence.excerpt).filter(
    ({ reason }) => verified.contents.recalls?.some((it) => it.record.reason === reason) !== true,
  );
  return {
    title: `Disclose to ${audience}: ${name}`,
    lines: [
      { label: "Channel", value: channel },
      { label: "Vouched for by", value: vouchers },
      { label: "Result", value: result },
    ],
    notes: [
      ...resultNotes(report),
      "This is revealed:",
      ...sections.map(({ title, rows }) => `- ${title}. ${rows.map(rowText).join(". ")}.`),
      ...otherRecalls.map(
        (it) => `- A block, a quality warning, or a recall that is being withdrawn. Reason: ${it.reason}.`,
      ),
      ...(kinds.length === 0 ? [] : [`- The kind and time of each event: ${kinds.join(", ")}.`]),
      "- The ids that these records refer to, such as a job, a machine, a design, lots and parts.",
      "- The channel's member list, and the participant records of certifiers and of named non-members.",
      "No order, price, quantity, owner or file is revealed. A disclosure cannot be taken back.",
    ],
  };
}

async function requirePublishable(main: TaskClient, { channel, id, height }: VerifiedDisclosure) {
  const { members, closure } = await main.require(channels, channel.id);
  const me = await main.me();
  if (closure !== undefined) {
    throw new InputError(`the channel ${channel.name} is closed`, "Write a proof file instead.");
  }
  if (!members.some((it) => equalBytes(it.account, me))) {
    throw new InputError(
      `you are not a member of the channel ${channel.name}`,
      "Ask a member to publish it, or write a proof file.",
      "NOT_A_MEMBER",
    );
  }
  if (height <= ((await main.get(disclosures, id))?.height ?? 0)) {
    throw new InputError(
      "this state of the record is already published",
      "To replace the disclosure, repeat the request after the channel's next block, within a minute.",
      "DUPLICATE",
    );
  }
}

/** Publishes the evidence as a file, and returns the operation that names it. */
async function publication(main: TaskClient, run: Run, prepared: PreparedDisclosure): Promise<Op> {
  const { evidence, verified } = prepared;
  const { channel, subject } = verified;
  const bytes = new TextEncoder().encode(JSON.stringify(evidenceToJson(evidence)));
  if (bytes.length > EVIDENCE_BYTES_MAX) {
    throw new InputError(
      `the proofs need ${formatSize(bytes.length)}, and the limit is ${formatSize(EVIDENCE_BYTES_MAX)}`,
      "Include less, or write a proof file.",
    );
  }

  await requirePublishable(main, verified);
  await main.confirmNow(disclosureSummary(prepared, "everyone"));

  const file = await storeFile(
    main,
    { source: bytesSource(bytes), name: "disclosure.json", isPublic: true },
    run,
  );

  const { finality: certificate, entries } = evidence.excerpt;
  const key = disclosedKey(subject);
  const { value, proof } = must(
    entries.find((it) => equalBytes(it.key, key)),
    "the subject's entry",
  );
  const entry = { value: must(value, "the subject's record"), certificate, proof };
  return op("channel.disclose", { channel: channel.id, subject, ...entry, file: file.id });
}

const disclosingChannel = channelField(["OPEN", "CLOSING"]);
const channelOf = async (context: FieldContext) =>
  channelClientOf(context.client, await context.valueOf(disclosingChannel));
const makerOfUnit = memberField(
  "Maker",
  "The unit's maker. Different makers can use the same serial number",
  channelOf,
)
  .optional()
  .hiddenBy("subject");

export const disclose = task({
  name: "channel.disclose",
  localReason: "channel",
  operations: ["channel.disclose"],
  title: "Disclose",
  summary: "Prove one unit, lot or certificate of a channel to outsiders",
  details:
    "Publishes the record on the main chain, with a link to its passport. You first see what is revealed, which is never an order, a price or a file. Repeat it to publish the current state under the same link.",
  examples: [
    'supply WINCH-1 --title "Winch" --as mia',
    "supply WINCH-1 --include inspections --include materials --out winch.json --as mia",
  ],
  input: {
    channel: disclosingChannel,
    subject: field
      .parsed<DisclosureSubject>(
        "Subject",
        "A unit's serial number, or the id of a unit, lot or certificate",
        {
          parse: async (text, context) =>
            resolveDisclosureSubject(await channelOf(context), text, {
              maker: await context.valueOf(makerOfUnit),
            }),
        },
      )
      .positional(),
    title: field.text("Title", "A name for the product, which readers see as unverified").optional(),
    include: field
      .choice(
        "Also reveal",
        "The inspections, material lots or parts of a unit with an open passport",
        DISCLOSURE_EXTRAS,
      )
      .list()
      .optional(),
    maker: makerOfUnit,
  },
  signsOn: mainChainOf,
  async execute(main, { channel: channelId, subject, title, include }, run): Promise<PublishedDisclosure> {
    const { channel } = await verifiedClientsOf(main, channelId);
    // The evidence is collected within the step, so that a refused certificate is not used again.
    await run.submit("disclose", async () =>
      publication(
        main,
        run,
        await prepareDisclosure(main, channel, { subject, title, include }, main.options.crypto),
      ),
    );
    const id = disclosureIdOf(main.light.chain, channelId, subject);
    return { id, url: disclosureUrl(main.linkUrl, id) };
  },
  report({ input, result }) {
    const disclosure = idToText("dscl", result.id);
    return {
      message: `Published the ${input.subject.kind} on the main chain.`,
      next: [suggest("channel.disclosure.show", disclosure)],
    };
  },
  output: (out) => ({
    disclosure: out.id("Disclosure", "dscl", (it) => it.result.id),
    passport: out.text("Passport", (it) => it.result.url),
  }),
});

/** Returns a proof file for a third party. It publishes and signs nothing. */
export async function exportDisclosure(
  { main, channel }: ChannelClients,
  request: DisclosureRequest,
): Promise<Json> {
  const prepared = await prepareDisclosure(main, channel, request, main.options.crypto);
  await main.confirmNow(disclosureSummary(prepared, "anyone who gets the file"));
  return await disclosureProofOf(main, prepared);
}
