/** The flags that `design create` and `design revise` share. */

import { formatShare, parseMaterial, parseShare, parseTolerances } from "@touchmark/client/files";
import { resolveVersion } from "@touchmark/tasks";
import { type DesignOptions, REMIX_BPS_DEFAULT } from "@touchmark/tasks/designs";
import { resolvePart } from "@touchmark/tasks/trade";
import { type Command, Option } from "commander";
import { type QifFlags, qifUnitsOption, tolerancesOfQif } from "../production/qif.ts";
import type { Invocation } from "../session/invocation.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { collect } from "../terminal/flags.ts";

export interface DesignFlags
  extends QifFlags,
    Pick<DesignOptions, "title" | "description" | "licence" | "policy" | "remix"> {
  readonly tag?: readonly string[];
  readonly image?: readonly string[];
  readonly licenceFile?: string;
  readonly price?: string;
  readonly currency?: string;
  readonly accessFee?: string;
  readonly coAuthor?: readonly string[];
  readonly remixOf?: readonly string[];
  readonly remixShare?: string;
  readonly remixMinimum?: string;
  readonly material?: readonly string[];
  readonly part?: readonly string[];
  readonly tolerance?: readonly string[];
  readonly step?: readonly string[];
}

/** `hasDefaults` is false for a revision, whose defaults are the previous version's values. */
export function addDesignFlags(command: Command, hasDefaults: boolean): Command {
  const byDefault = (value: string) => (hasDefaults ? ` (default: ${value})` : "");
  const policy = new Option(
    "--policy <policy>",
    `Who may make it. open: anyone, and the file is public. licensed: any maker that takes a licence. private: makers to whom you grant one${byDefault("licensed")}`,
  );
  const remix = new Option(
    "--remix <rule>",
    `Who may remix it${byDefault("open, or none for a private design")}`,
  );
  return command
    .option("--title <text>", `The name in the catalogue${byDefault("the file's name")}`)
    .option("--description <text>", "What the design is, and how to make or use it")
    .option("--tag <tags>", "Search keywords, separated by commas (repeatable)", collect)
    .option("--image <file>", "A public PNG, JPEG, WebP or GIF image (repeatable)", collect)
    .option("--licence <name>", "The name of the legal licence, such as CC-BY-4.0")
    .option("--licence-file <file>", "The text of the legal licence, which is public")
    .option("--price <amount>", "The royalty for each unit made, such as 2.50")
    .option("--currency <code>", "The currency of all amounts, if the network has several")
    .addOption(policy.choices(["open", "licensed", "private"]))
    .option("--access-fee <amount>", "What each licence holder pays once to download the file")
    .option(
      "--co-author <name=share>",
      "A co-author's share, such as ben=30%. You get the rest (repeatable)",
      collect,
    )
    .option(
      "--remix-of <design>",
      'A design that this one derives from. It gets the share that it asks for, or more with "Wheel hub=25%" (repeatable)',
      collect,
    )
    .addOption(remix.choices(["open", "approval", "none"]))
    .option(
      "--remix-share <share>",
      `Your share of the price of each remix${byDefault(`${formatShare(REMIX_BPS_DEFAULT)}, or 0% for a free design`)}`,
    )
    .option("--remix-minimum <amount>", "The least that you earn for each unit of a remix")
    .option("--material <name=range>", "What one unit may use, such as PLA=40g..60g (repeatable)", collect)
    .option(
      "--part <design=count>",
      'A design that is installed in each unit, such as "Wheel hub=2". For a bought-in part, use --material bearing=2pcs (repeatable)',
      collect,
    )
    .option(
      "--tolerance <name=range>",
      "What an inspector measures, such as bore=8mm+-0.1mm. width=+-0.2mm uses the model's width, and +-0.2mm its width, depth and height (repeatable)",
      collect,
    )
    .option("--qif <file>", "A QIF plan or results file whose characteristics become tolerances")
    .addOption(qifUnitsOption())
    .option(
      "--step <name>",
      "A production step that every job must report, such as anneal (repeatable)",
      collect,
    );
}

/** Splits "ben=30%". A title may contain "=", so only a final percentage counts as a share. */
function splitShare(text: string): { readonly name: string; readonly bps: number | undefined } {
  const [, name = text, share] = /^(.+)=([^=]*%)$/.exec(text) ?? [];
  return { name, bps: share === undefined ? undefined : parseShare(share) };
}

async function mapInOrder<T>(texts: readonly string[] | undefined, parse: (text: string) => Promise<T>) {
  if (texts === undefined) return undefined;
  const values: T[] = [];
  for (const text of texts) values.push(await parse(text));
  return values;
}

export async function parseDesignFlags(
  cli: Invocation,
  flags: DesignFlags,
  previousCurrency?: string,
): Promise<DesignOptions & { readonly currency: string }> {
  const { title, description, licence, policy, remix, step: steps } = flags;
  const materials = flags.material?.map(parseMaterial);
  const listed = flags.tolerance?.flatMap(parseTolerances);
  const imported = await tolerancesOfQif(cli, flags);
  const tolerances = imported === undefined ? listed : [...imported, ...(listed ?? [])];
  const parents = await mapInOrder(flags.remixOf, async (text) => {
    const { name, bps } = splitShare(text);
    return { ...(await resolveVersion(cli.client, name)), bps };
  });
  const coAuthors = await mapInOrder(flags.coAuthor, async (text) => {
    const { name, bps } = splitShare(text);
    if (bps === undefined) throw usageError(`the co-author ${text} has no share`, "Write it as ben=30%.");
    return { payee: await cli.participant(name), bps };
  });
  const inPrice = /[A-Za-z]{3,}$/.exec(flags.price ?? "")?.[0];
  const implied = inPrice ?? previousCurrency ?? parents?.[0]?.record.currency;
  const { code: currency } = await cli.client.currency(flags.currency ?? implied);
  const amountOf = async (text: string | undefined) =>
    text === undefined ? undefined : (await cli.money(text, currency)).amount;
  return {
    ...{ title, description, licence, policy, remix, steps, materials, tolerances, coAuthors, currency },
    tags: flags.tag?.flatMap((it) => it.split(",")).filter((it) => it.trim() !== ""),
    parts: await mapInOrder(flags.part, (text) => resolvePart(cli.client, text)),
    images: await mapInOrder(flags.image, fileInput),
    licenceFile: flags.licenceFile === undefined ? undefined : await fileInput(flags.licenceFile),
    price: await amountOf(flags.price),
    accessFee: await amountOf(flags.accessFee),
    parents: parents?.map(({ id, bps }) => ({ version: id, bps })),
    remixBps: flags.remixShare === undefined ? undefined : parseShare(flags.remixShare),
    remixFloor: await amountOf(flags.remixMinimum),
  };
}
