import { formatSize } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { type AccessReason, contentDigestOf, fileDigests, files } from "@touchmark/state";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { field } from "../../fields/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { resolveFile } from "../../shared/files/file-names.ts";
import { readFileDetails } from "./file-details.ts";
import { FILE_HINT, kitField } from "./file-field.ts";
import { fileAccessLog, type LoggedRequest } from "./manage-file.ts";
import { fileRequestState, fileState } from "./states.ts";

const FILE_INPUT = {
  file: field
    .parsed<Id<"file">>("File", FILE_HINT, {
      argument: "file",
      parse: async (text, context) =>
        resolveFile(context.client, { text, isKit: await context.valueOf(kitField) }),
    })
    .positional(),
  kit: kitField,
};

export const showFile = read({
  name: "file.show",
  summary: "Show a file's owner, readers, fee, custodians and copies",
  examples: ['"Wheel hub" --as ada'],
  input: FILE_INPUT,
  load: (client, { file }) => readFileDetails(client, file),
  isProven: true,
  proofNote: "The node could leave out grants, and the number of copies is its own report.",
  hints: ({ id, record }) =>
    record.status === "LIVE" ? [suggest("file.download", idToText("file", id))] : [],
  output: (out) => ({
    ...out.record(files, (it) => it),
    status: out.state(fileState, (it) => it.record),
    owner: out.participant("Owner", (it) => it.owner),
    belongsTo: out
      .anyReference("Belongs to", ({ record: { attachedTo: it } }) =>
        it?.kind === "kit" ? idToText("kit", it.id) : it && idToText("vers", it.id),
      )
      .only("text"),
    type: out.text("Type", (it) => it.record.mediaType),
    size: out.text("Size", (it) => formatSize(it.record.size)).only("text", "web"),
    isEncrypted: out.flag("Encrypted", (it) => it.record.plainDigest !== undefined).only("text", "json"),
    storedAt: out.time("Stored", (it) => it.record.registeredAt),
    digest: out.text("Digest", (it) => bytesToHex(contentDigestOf(it.record))).only("text"),
    fee: out
      .moneyIn((it) => it.fee?.currency ?? "")("Access fee", (it) => it.fee?.amount)
      .only("text"),
    restriction: out.text("Restricted to", (it) => it.restriction).only("text"),
    grantees: out
      .list(
        (it) => it.grantees,
        (item) => item.participant("Granted to", (id) => id),
      )
      .only("text", "json"),
    custodians: out.list(
      (it) => (it.record.isDirect ? [] : it.custodians),
      (item) => item.participant("Custodians", (id) => id),
    ),
    threshold: out.integer("Threshold", (it) => it.threshold).only("json"),
    release: out
      .text("Key release", ({ record, threshold, custodians }) => {
        if (record.isDirect) return "By the owner, to each reader. No validator holds the key";
        return threshold === undefined ? undefined : `Needs ${threshold} of ${custodians.length}`;
      })
      .only("text", "web"),
    sharedAt: out.time("Key shared", (it) => it.sharedAt),
    copies: out.integer("Copies", (it) => it.stored?.copies).note(() => "not verified"),
    warnings: out.warnings(({ stored }) => [
      stored &&
        stored.copies < stored.required &&
        `The file has too few copies: it needs ${stored.required} to be safe. Its upload may not have finished.`,
    ]),
  }),
});

const REASONS: Readonly<Record<AccessReason["kind"], string>> = {
  owner: "As the owner",
  grant: "With a grant",
  licence: "Under a licence",
  dispute: "To rule on a dispute",
  contest: "To rule on a contest",
  challenge: "To rule on a challenge",
};

interface LogEntry extends LoggedRequest {
  /** The file in which a challenger states what is wrong. Only its readers can look it up. */
  readonly statement: Id<"file"> | undefined;
}

export const FILE_LOG_COLUMNS = tableColumns<LogEntry>((out) => ({
  time: out.time("Time", (it) => it.record.at),
  requester: out
    .participant("Requester", (it) => it.record.requester)
    .note(({ record: it }) => REASONS[it.reason.kind] + (it.machine ? ", on a machine" : "")),
  reason: out.text("Reason", (it) => it.record.reason.kind).only("csv", "json"),
  fee: out
    .moneyIn((it) => it.record.fee?.currency ?? "")("Fee", (it) => it.record.fee?.amount)
    .optional(),
  status: out.state(fileRequestState, (it) => it.record),
  request: out.reference("Request", "freq", (it) => it.id).only("text", "csv", "json"),
  statement: out
    .reference("Statement", "file", (it) => it.statement)
    .optional()
    .wide(),
  arbiter: out.participant("Arbiter", (it) => it.record.challenge?.arbiter).optional(),
  currency: out.currency((it) => it.record.fee?.currency),
  account: out.reference("Account", "acct", (it) => it.record.requester).only("csv"),
  machine: out.reference("Machine", "mach", (it) => it.record.machine).only("csv", "json"),
}));

export const showFileLog = read({
  name: "file.log",
  summary: "List who has requested a file's key",
  examples: ['"Wheel hub" --as ada'],
  // It proves every request, and others can add any number of them.
  isLocal: true,
  input: FILE_INPUT,
  async load(client, { file }) {
    const entries = (await fileAccessLog(client, { file })).map(async (it) => {
      const { requester: registrant, challenge } = it.record;
      const key = challenge && { registrant, digest: challenge.digest };
      return { ...it, statement: key && (await getIfReadable(client, fileDigests, key)) };
    });
    return await Promise.all(entries);
  },
  isProven: true,
  proofNote: "The node could leave out requests.",
  output: (out) => ({
    items: out.table(
      "Access log",
      (it) => it,
      () => FILE_LOG_COLUMNS,
      "No requests.",
    ),
  }),
});
