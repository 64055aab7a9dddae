import { existsSync } from "node:fs";
import { join } from "node:path";
import { readAllBytes } from "@touchmark/client/files";
import type { TaskClient } from "@touchmark/tasks";
import type * as Documents from "@touchmark/tasks/internal/documents";
import { fileInput, readText, saveOutput } from "../terminal/files.ts";
import { command } from "./command.ts";
import type { Invocation } from "./invocation.ts";

const SYSTEM_FONTS = [
  "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf",
  "/usr/share/fonts/dejavu-sans-fonts/DejaVuSans.ttf",
  "/System/Library/Fonts/Supplemental/Arial Unicode.ttf",
  "C:/Windows/Fonts/arial.ttf",
];

const PARTIES_FILE = "parties.yaml";
const PARTIES_FLAG = [
  "--parties <file>",
  `A YAML file with the addresses of members (default: ${PARTIES_FILE} in the home directory)`,
] as const;

interface DocumentHelp {
  readonly summary: string;
  readonly argument: string;
  readonly examples: readonly [string];
  /** The documents take addresses from a parties file. */
  readonly usesParties?: boolean;
}

interface DocumentFlags {
  readonly font?: string;
  readonly out?: string;
  readonly parties?: string;
}

async function readParties({ session }: Invocation, documents: typeof Documents, given: string | undefined) {
  const path = given ?? join(session.home, PARTIES_FILE);
  if (given === undefined && !existsSync(path)) return undefined;

  return documents.parseParties(path, await readText(session.io, path));
}

/** A command that saves one record's documents as PDF files. */
export function documentCommand(
  usage: string,
  { usesParties = false, ...help }: DocumentHelp,
  read: (
    documents: typeof Documents,
    client: TaskClient,
    name: string,
    parties: Documents.Parties | undefined,
  ) => Promise<Documents.PrintedDocument | readonly Documents.PrintedDocument[]>,
) {
  return command(usage, {
    ...help,
    flags: [
      ...(usesParties ? [PARTIES_FLAG] : []),
      ["--font <path>", "A TrueType font for letters outside Western Europe (default: a system font)"],
      ["-o, --out <path>", "Where to save the PDF file"],
    ],
  }).onRead(async (cli, name: string, flags: DocumentFlags) => {
    const documents = await import("@touchmark/tasks/internal/documents");
    const parties = usesParties ? await readParties(cli, documents, flags.parties) : undefined;
    const contents = [await read(documents, cli.client, name, parties)].flat();

    const { out, font = SYSTEM_FONTS.find(existsSync) } = flags;
    for (const [at, content] of contents.entries()) {
      const file =
        (contents.length > 1 ? out?.replace(/(\.pdf)?$/, `-${at + 1}.pdf`) : out) ?? content.fileName;
      let pdf = await documents.documentToPdf(content);
      if (!pdf.isComplete && font !== undefined) {
        const fontFile = await fileInput(font);
        const bytes = await readAllBytes(fontFile.source.stream(0));
        pdf = await documents.documentToPdf(content, await documents.trueTypeFont(font, bytes));
      }
      if (!pdf.isComplete) {
        cli.warn(
          'Some letters are printed as "?". Name a font that has them with --font. For Arabic, Hebrew, Thai and Indic scripts, use the web app.',
        );
      }
      saveOutput(file, pdf.bytes);
      cli.done({ message: `Saved the ${content.title.toLowerCase()}.`, fields: { file } });
    }
  });
}
