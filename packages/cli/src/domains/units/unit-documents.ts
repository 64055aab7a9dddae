/** The commands that write a unit's label and the static passport. They need no key. */

import { ClientError, LightApi } from "@touchmark/client";
import {
  disclosureUrl,
  labelOf,
  labelSvg,
  NodePassportSource,
  type Product,
  readPassport,
  STATIC_NODES_MAX,
} from "@touchmark/client/light";
import { timeToText } from "@touchmark/client/text";
import { idToText, Nanos } from "@touchmark/core";
import { disclosures } from "@touchmark/state";
import { disclosureIdIn } from "@touchmark/tasks/internal/channels";
import { command, commands } from "../../session/command.ts";
import { findUnit, makerOption, type UnitFlags } from "../../session/find-unit.ts";
import { type Invocation, withInvocation } from "../../session/invocation.ts";
import { usageError } from "../../terminal/errors.ts";
import { saveOutput } from "../../terminal/files.ts";
import { checkBaseUrl, collect } from "../../terminal/flags.ts";
import { staticPassportHtml } from "./static-passport.ts";

interface LabelFlags extends UnitFlags {
  readonly out?: string;
  readonly url?: string;
}

/** Outsiders cannot reach a channel's node, so the label of its unit leads to the disclosure. */
async function publicUrl(cli: Invocation, product: Product, base: string | undefined): Promise<string> {
  const { session, client } = cli;
  const { id: unit } = product;
  if (session.channel === undefined) {
    return (await import("@touchmark/standards")).unitUrl(base ?? client.linkUrl, product);
  }
  return await withInvocation(session.on(undefined), {}, async ({ client: main }) => {
    const id = await disclosureIdIn({ main, channel: client }, { kind: "unit", id: unit });
    if ((await main.get(disclosures, id)) === undefined) {
      cli.warn(
        `The QR code works once you run \`touchmark channel disclose ${session.channel} ${idToText("unit", unit)}\`.`,
      );
    }
    return disclosureUrl(base ?? main.linkUrl, id);
  });
}

const labelCommand = command("unit label <unit>", {
  summary: "Write a unit's label, with the QR code of its passport",
  details:
    "The label is an SVG file that prints at 70 × 36 mm. If the unit has a GTIN, the QR code is a GS1 Digital Link. In a channel, the QR code leads to the unit's disclosure on the main chain.",
  examples: ["unit label WHEEL-HUB-1", "unit label WHEEL-HUB-1 --url https://brand.example/passport.html"],
  flags: [
    makerOption(),
    ["-o, --out <path>", "Where to save the label (default: SERIAL.svg)"],
    [
      "--url <url>",
      "The public URL of your resolver or a node, or a static passport's URL ending in .html (default: --node)",
    ],
  ],
}).onRead(async (cli, text: string, flags: LabelFlags) => {
  const { api, light } = cli.client;
  checkBaseUrl(flags.url);
  const { id: unit } = await findUnit(cli, text, flags);
  const { product, failure, authenticity } = await readPassport(new NodePassportSource(api, light), {
    unit,
  });
  if (product === undefined) throw failure ?? light.unproven("the unit does not exist");
  if (authenticity.result !== "genuine") cli.warn(`The unit's passport shows "${authenticity.result}".`);
  const { serial } = product.unit;
  const { out: file = `${serial.replace(/[^\w-]/g, "_")}.svg` } = flags;
  const url = await publicUrl(cli, product, flags.url);
  saveOutput(file, labelSvg(labelOf(product, url)));
  cli.done({ message: `Saved the label of ${serial}.`, fields: { file, url } });
});

interface PageFlags {
  readonly out: string;
  readonly readFrom?: readonly string[];
}

const passportPageCommand = command("unit passport-page", {
  summary: "Write the passport as one HTML file that you can host",
  details:
    "The file shows the passport of any unit. It has the current validators and your witnesses built in, and verifies the records of any node or proof file against it.",
  examples: [
    "unit passport-page",
    "unit passport-page --trust genesis.json --read-from https://node.example",
  ],
  flags: [
    ["-o, --out <path>", "Where to save the page", "passport.html"],
    ["--read-from <url>", "A node that the page asks, repeatable (default: --node)", collect],
  ],
}).onRead(async (cli, { out: file, readFrom }: PageFlags) => {
  // The page starts from the newest validators, which this confirms if a node is reachable.
  const { light } = cli.client;
  await light.readHead().catch((error: unknown) => {
    if (!(error instanceof ClientError && error.code === "NODE_UNREACHABLE")) throw error;
  });

  const { trusted } = light;
  if (trusted.witnesses === undefined && trusted.expiry !== undefined) {
    const until = timeToText(Nanos.of(trusted.expiry.confirmedAt + trusted.expiry.period));
    cli.warn(
      `After ${until}, this page verifies nothing for a new visitor. To avoid that, save the network with --witness, and write the page again.`,
    );
  }

  const nodes = readFrom?.map((url) => new LightApi({ url }).url) ?? [cli.client.linkUrl];
  if (nodes.length > STATIC_NODES_MAX) {
    throw usageError(`got ${nodes.length} nodes`, `Pass --read-from at most ${STATIC_NODES_MAX} times.`);
  }

  saveOutput(file, staticPassportHtml({ trusted, nodes }));
  cli.done({
    message: "Saved the static passport. Add # and the id of a unit, seal or disclosure to its address.",
    fields: { file, chain: trusted.chainId, nodes: cli.out.items(nodes) },
  });
});

export const addUnitDocumentCommands = commands(labelCommand, passportPageCommand);
