import { InputError } from "@touchmark/client";
import { type DesignMetadata, describeProcessStep, formatRange, formatShare } from "@touchmark/client/files";
import { formatSize, partLabel, shortId } from "@touchmark/client/text";
import { bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import { contests, designVersions, versionsOfLine } from "@touchmark/state";
import { confidentialValues } from "../files/confidential.ts";
import { restrictionText } from "../files/file-details.ts";
import { type OutputKinds, tableColumns } from "../reads/output-kinds.ts";
import { read } from "../reads/read.ts";
import { subjectField } from "../reads/read-fields.ts";
import { resolveVersion } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import { warningLines } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import { lineQuantityText } from "../trade/bills.ts";
import { describeContest } from "./design-contests.ts";
import { type DesignPage, readDesignPage } from "./design-page.ts";

const POLICIES = {
  open: "open: anyone may download and make it",
  licensed: "licensed: any maker may take a licence",
  private: "private: the owner grants licences",
} as const;
const REMIX_RULES = { open: "anyone", approval: "approved designers", none: "only the owner" } as const;
const CUBIC_MM_PER_CUBIC_CM = 1_000;

export function formatGeometry({ geometry }: DesignMetadata): string | undefined {
  if (geometry === undefined) return undefined;
  const { dimensions, triangles, volume, isWatertight } = geometry;
  const size = `${dimensions.width} × ${dimensions.depth} × ${dimensions.height} mm`;
  const solid = isWatertight
    ? `${Number((volume / CUBIC_MM_PER_CUBIC_CM).toPrecision(4))} cm³`
    : "not watertight";
  return `${size}, ${solid}, ${triangles} triangles`;
}

export async function royaltyLines(client: TaskClient, page: DesignPage): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const { version, payee, amount } of page.royalties) {
    const ancestor = page.ancestors.find((it) => equalBytes(it.version, version));
    const paid = `${await client.money(amount, page.version.currency)} to ${await participantName(client, payee)}`;
    lines.push(ancestor === undefined ? paid : `${paid} for ${JSON.stringify(ancestor.title)}`);
  }
  return lines;
}

function metadataJson(metadata: DesignMetadata) {
  return { ...metadata, images: metadata.images.map((it) => ({ ...it, digest: bytesToHex(it.digest) })) };
}

function fileLines({ files, content, metadata }: DesignPage): readonly string[] {
  const lines = files.map(({ role, file }) => {
    if (role !== "content") return `${shortId("file", file)}  ${role}`;
    const encrypted = content?.plainDigest === undefined ? undefined : "encrypted";
    const details = [metadata?.file.name ?? role, content && formatSize(content.size), encrypted];
    return `${shortId("file", file)}  ${details.filter((it) => it !== undefined).join(", ")}`;
  });
  return files.some((it) => it.role === "content") ? lines : ["the design file is missing", ...lines];
}

export const DESIGN_SPECIFICATION = tableColumns<DesignPage>((out) => ({
  materials: out.texts("Material per unit", ({ bill }) =>
    bill.materials.map((it) => `${it.class}: ${formatRange(it.min, it.max, it.unit)}`),
  ),
  tolerances: out.texts("Tolerances", ({ version }) =>
    version.characteristics.map((it) => `${it.code}: ${formatRange(it.lower, it.upper, it.unit)}`),
  ),
  steps: out.texts("Process", (it) => it.process?.map(describeProcessStep) ?? ["unavailable or invalid"]),
  authors: out.list(
    (it) => it.version.confirmedAuthors,
    (item) => item.participant("Authors", (id) => id),
  ),
}));

async function loadDesign(client: TaskClient, id: Id<"vers">) {
  const { part } = await client.require(designVersions, id);
  if (part !== undefined) {
    throw new InputError(`${partLabel(part)} is a part, not a design`, "", "USAGE", {
      fix: suggest("part.show", idToText("vers", id)),
    });
  }
  const page = await readDesignPage(client, id);
  const certified = await restrictionText(client, page.access?.restriction);
  return {
    ...page,
    id,
    restriction: certified && `only ${certified} get the file`,
    royaltyTexts: await royaltyLines(client, page),
    contestText: page.contest && (await describeContest(client, page.contest)),
    confidential: await confidentialValues(client, page.files.find((it) => it.role === "listing")?.file),
    warnings: await warningLines(client.api, [idToText("vers", id)]),
  };
}

type DesignOutputs = OutputKinds<Awaited<ReturnType<typeof loadDesign>>>;

function termsOutputs(out: DesignOutputs) {
  const money = out.moneyIn((it) => it.version.currency);
  const isFeeHidden = ({ content, version, files }: DesignPage) =>
    content === undefined && version.policy !== "open" && files.some((it) => it.role === "content");
  return {
    price: money("Price per unit", (it) => it.version.price),
    currency: out.currency((it) => it.version.currency),
    royaltyTexts: out.texts("Royalties", (it) => it.royaltyTexts).only("text"),
    policy: out.text("Policy", (it) => POLICIES[it.version.policy]).only("text"),
    restriction: out.text("Restriction", (it) =>
      isFeeHidden(it) ? "sign in to see any fee or restriction" : it.restriction,
    ),
    accessFee: out.price("Access fee", (it) => it.access?.fee),
    remixes: out.text(
      "Remixes",
      ({ version: it }) => `by ${REMIX_RULES[it.remix]}, for ${formatShare(it.remixBps)} of the price`,
    ),
    remixMin: money("Remix minimum", (it) => it.version.minIn || undefined),
    licence: out.text("Licence", (it) => it.version.termsCode),
  };
}

function pendingOutputs(out: DesignOutputs) {
  return {
    offeredTo: out.participant("Offered to", (it) => it.offer?.to),
    offerPrice: out.price("Offered for", (it) => it.offer?.price),
    offerUntil: out.time("Offered until", (it) => it.offer?.until),
    contested: out.text("Contested", (it) => it.contestText).only("text"),
    contest: out.raw(contests.value, (it) => it.contest),
    evidence: out.reference("Evidence", "file", (it) => it.contest?.evidence),
    ruling: out.reference("Ruling", "file", (it) => it.contest?.rulingFile),
    appeal: out.reference("Appeal", "file", (it) => it.contest?.appealFile),
  };
}

function tableOutputs(out: DesignOutputs) {
  return {
    shares: out
      .table(
        "Shares",
        (it) => it.version.authors,
        (row) => ({
          payee: row.participant("Payee", (it) => it.payee),
          share: row.text("Share", (it) => formatShare(it.bps)),
        }),
      )
      .only("text"),
    royalties: out
      .table(
        "Royalties",
        ({ royalties, version: { currency } }) => royalties.map((it) => ({ ...it, currency })),
        (row) => ({
          amount: row.moneyIn((it) => it.currency)("Royalty", (it) => it.amount),
          payee: row.participant("To", (it) => it.payee),
          version: row.reference("For", "vers", (it) => it.version),
        }),
      )
      .only("json"),
    ancestors: out
      .table(
        "Ancestors",
        (it) => it.ancestors,
        (row) => ({
          version: row.reference("Remix of", "vers", (it) => it.version),
          owner: row.participant("By", (it) => it.owner),
          generation: row.integer("Generations back", (it) => it.generation),
        }),
      )
      .only("text", "json"),
    parts: out
      .table(
        "Parts",
        (it) => it.bill.parts,
        (row) => ({
          name: row.text("Part", (it) => it.name),
          quantity: row.text("Quantity", lineQuantityText),
          versions: row.list(
            versionsOfLine,
            (item) =>
              item.reference(
                "Versions",
                "vers",
                (id) => id,
                (id) => shortId("vers", id),
              ),
            " or ",
          ),
        }),
      )
      .only("text", "json"),
    files: out
      .table(
        "Files",
        (it) => it.files,
        (row) => ({
          role: row.text("Role", (it) => it.role),
          file: row.reference("File", "file", (it) => it.file),
          digest: row.text("Digest", (it) => bytesToHex(it.digest)),
        }),
      )
      .only("json"),
  };
}

export const showDesign = read({
  name: "design.show",
  summary: "Show a design's catalogue page",
  examples: ['"Wheel hub"'],
  // It decrypts a confidential listing.
  isLocal: true,
  input: {
    design: subjectField(designVersions, "A title, or the id of a design or a version", resolveVersion),
  },
  load: (client, { design }) => loadDesign(client, design),
  isProven: true,
  proofNote: "Warnings come from the node's index.",
  hints: ({ id, version }) =>
    version.status === "LIVE" ? [suggest("order.create", idToText("vers", id))] : [],
  output: (out) => ({
    title: out
      .text("Title", (it) => it.metadata?.title)
      .otherwise("This version has no readable catalogue entry."),
    warnings: out.warnings((it) => it.warnings),
    confidential: out.notes("", ({ confidential }) =>
      Object.entries(confidential ?? {}).map(([name, it]) => it !== "" && `Confidential ${name}: ${it}`),
    ),
    description: out.notes("", ({ metadata: it }) =>
      it?.description ? it.description.replaceAll("\t", "  ").split("\n") : [],
    ),
    ...out.record(designVersions, ({ id, version }) => ({ id, record: version })),
    design: out.text("Design", (it) => idToText("dsgn", it.version.design)),
    owner: out.participant("Owner", (it) => it.design.owner),
    revision: out
      .text("Revision", ({ version, design }) => `${version.seq} of ${design.seq}, ${version.status}`)
      .only("text"),
    newest: out.reference("Newest", "vers", ({ id, design }) =>
      equalBytes(id, design.head) ? undefined : design.head,
    ),
    ...pendingOutputs(out),
    tags: out.texts("Tags", (it) => it.metadata?.tags),
    size: out.text("Size", (it) => it.metadata && formatGeometry(it.metadata)),
    metadata: out.content(({ metadata }) => metadata && metadataJson(metadata)),
    ...termsOutputs(out),
    ...DESIGN_SPECIFICATION,
    ...tableOutputs(out),
    fileLines: out.notes("Files", fileLines).only("text"),
  }),
});
