/** Formats a version's catalogue page. */
import { type DesignMetadata, formatRange, formatShare } from "@touchmark/client/files";
import { formatSize, shortId } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText, toJson } from "@touchmark/core";
import { designOffers, designVersions, standards, versionsOfLine } from "@touchmark/state";
import { formatDeadline, participantName, type TaskClient } from "@touchmark/tasks";
import { type DesignPage, describeContest } from "@touchmark/tasks/designs";
import { lineQuantityText } from "@touchmark/tasks/trade";
import type { Row } from "../terminal/output.ts";

type Section = readonly [label: string, lines: readonly (string | undefined)[]];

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
    const ancestor = page.ancestors.find((it) => Buffer.compare(it.version, version) === 0);
    const paid = `${await client.money(amount, page.version.currency)} to ${await participantName(client, payee)}`;
    lines.push(ancestor === undefined ? paid : `${paid} for ${JSON.stringify(ancestor.title)}`);
  }
  return lines;
}

async function termsSections(client: TaskClient, page: DesignPage): Promise<readonly Section[]> {
  const { version, content, ancestors } = page;
  const { currency, remixBps, minIn } = version;
  const name = (id: Id<"acct">) => participantName(client, id);
  const authors = version.confirmedAuthors.map(name);
  const shares = version.authors.map(async (it) => `${await name(it.payee)} ${formatShare(it.bps)}`);
  const lineage = ancestors.map(async (it) => {
    const relation = it.generation === 1 ? "" : `, ${it.generation} generations back`;
    return `${JSON.stringify(it.title)} by ${await name(it.owner)} (${shortId("vers", it.version)}${relation})`;
  });
  const floor = minIn === 0 ? "" : ` and at least ${await client.money(minIn, currency)} per unit`;
  const fee = content?.fee && (await client.money(content.fee.amount, content.fee.currency));
  const isHidden =
    content === undefined && version.policy !== "open" && page.files.some((it) => it.role === "content");
  const restriction = content?.restriction;
  const standard = restriction && (await client.require(standards, restriction.standard)).code;
  const certified = restriction?.kind === "machine" ? "machines" : "makers with a machine";
  return [
    ["Price", [`${await client.money(version.price, currency)} per unit`]],
    ["Royalties", await royaltyLines(client, page)],
    ["Authors", [(await Promise.all(authors)).join(", ")]],
    ["Shares", [(await Promise.all(shares)).join(", ")]],
    ["Remix of", await Promise.all(lineage)],
    [
      "Policy",
      [POLICIES[version.policy], standard && `only ${certified} certified to ${standard} get the file`],
    ],
    ["Access fee", [isHidden ? "sign in with --as to see any fee or restriction" : fee]],
    ["Remixes", [`by ${REMIX_RULES[version.remix]}, for ${formatShare(remixBps)} of the price${floor}`]],
    ["Licence", [version.termsCode]],
  ];
}

async function pendingSections(
  client: TaskClient,
  { offer, contest }: DesignPage,
): Promise<readonly Section[]> {
  const name = (id: Id<"acct">) => participantName(client, id);
  const price =
    offer?.price === undefined ? "nothing" : await client.money(offer.price.amount, offer.price.currency);
  return [
    ["Offered", [offer && `to ${await name(offer.to)} for ${price} until ${formatDeadline(offer.until)}`]],
    [
      "Contested",
      contest === undefined
        ? []
        : [
            await describeContest(client, contest),
            contest.evidence && `evidence: ${shortId("file", contest.evidence)}`,
            contest.rulingFile && `ruling: ${shortId("file", contest.rulingFile)}`,
            contest.appealFile && `appeal: ${shortId("file", contest.appealFile)}`,
          ],
    ],
  ];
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

/** The page's lines after its title. */
export async function pageLines(
  client: TaskClient,
  id: Id<"vers">,
  page: DesignPage,
): Promise<readonly string[]> {
  const { version, design, metadata } = page;
  const newer = version.seq === design.seq ? "" : ` (the newest is ${shortId("vers", design.head)})`;
  const sections: readonly Section[] = [
    ["Owner", [await participantName(client, design.owner)]],
    ["Version", [`${version.seq} of ${design.seq}, ${version.status}${newer}`]],
    ...(await pendingSections(client, page)),
    ["Tags", [metadata?.tags.join(", ")]],
    ["Size", [metadata && formatGeometry(metadata)]],
    ...(await termsSections(client, page)),
    [
      "Parts",
      page.bill.parts.map((it) => {
        const ids = versionsOfLine(it).map((part) => shortId("vers", part));
        return `${lineQuantityText(it)} × ${it.name} (${ids.join(" or ")})`;
      }),
    ],
    ["Materials", page.bill.materials.map((it) => `${it.class} ${formatRange(it.min, it.max, it.unit)}`)],
    [
      "Tolerances",
      version.characteristics.map((it) => `${it.code} ${formatRange(it.lower, it.upper, it.unit)}`),
    ],
    ["Steps", [version.requiredSteps.join(", ")]],
    ["Files", fileLines(page)],
    ["Ids", [idToText("vers", id), idToText("dsgn", version.design)]],
  ];
  const width = Math.max(...sections.map(([label]) => label.length));
  const rows = sections.flatMap(([label, lines]) =>
    lines.filter(Boolean).map((line, at) => `${(at === 0 ? label : "").padEnd(width)}  ${line}`),
  );
  const description = metadata?.description ?? "This version has no readable catalogue entry.";
  return [...(description === "" ? [] : description.replaceAll("\t", "  ").split("\n")), "", ...rows];
}

export function pageJson(id: Id<"vers">, page: DesignPage): Row {
  const { version, design, metadata, offer, contest } = page;
  const account = (it: Id<"acct">) => idToText("acct", it);
  return {
    id: idToText("vers", id),
    owner: account(design.owner),
    newest: idToText("vers", design.head),
    record: toJson(designVersions.value, version),
    metadata: metadata && {
      ...metadata,
      images: metadata.images.map((it) => ({ ...it, digest: bytesToHex(it.digest) })),
    },
    files: page.files.map((it) => ({
      role: it.role,
      file: idToText("file", it.file),
      digest: bytesToHex(it.digest),
    })),
    parts: page.bill.parts.map((it) => ({
      ...it,
      item: undefined,
      versions: versionsOfLine(it).map((part) => idToText("vers", part)),
    })),
    accessFee: page.content?.fee,
    ancestors: page.ancestors.map((it) => ({
      ...it,
      version: idToText("vers", it.version),
      owner: account(it.owner),
    })),
    royalties: page.royalties.map((it) => ({
      ...it,
      version: idToText("vers", it.version),
      payee: account(it.payee),
    })),
    offer: offer && toJson(designOffers.value, offer),
    contest: contest && {
      contester: account(contest.contester),
      arbiter: contest.arbiter && account(contest.arbiter),
      isUpheld: contest.ruling?.upheld,
      isAppealed: contest.appeal !== undefined,
      until: contest.until,
      evidence: contest.evidence && idToText("file", contest.evidence),
    },
  };
}
