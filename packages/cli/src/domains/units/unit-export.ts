/** N-603, N-606: the commands that export a unit's passport in standard formats, and verify an export. */

import { readFileSync, statSync } from "node:fs";
import { InputError } from "@touchmark/client";
import { exportPassport, NodePassportSource } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { timeToText } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import type { CredentialContents, ProvenPassport } from "@touchmark/standards";
import { command, commands, KEY_FLAG } from "../../session/command.ts";
import { findUnit, makerOption, type UnitFlags } from "../../session/find-unit.ts";
import type { Invocation } from "../../session/invocation.ts";
import type { Session } from "../../session/session.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readJson, saveOutput } from "../../terminal/files.ts";
import { checkBaseUrl, isLoopbackUrl, requiredOption } from "../../terminal/flags.ts";
import type { Row } from "../../terminal/output.ts";
import { authenticityJson, authenticityLines, requireGenuine } from "./authenticity-output.ts";

interface ExportFlags extends UnitFlags {
  readonly format: "untp" | "aas";
  readonly out?: string;
  readonly url?: string;
  readonly did?: string;
  readonly street?: string;
  readonly postcode?: string;
  readonly city?: string;
}

interface Export {
  readonly passport: ProvenPassport;
  readonly text: string;
  readonly extension: string;
  readonly fields: Row;
}

/** Imported on demand, so that other commands start quickly. */
const loadStandards = () => import("@touchmark/standards");

async function checkDid(did: string | undefined): Promise<string> {
  if (did !== undefined && (await loadStandards()).didDocumentUrl(did) !== undefined) return did;
  throw usageError(
    did === undefined ? "--format untp needs --did" : `${did} is not a did:web`,
    "Use the domain of your web site or integration server, such as did:web:brand.example.",
  );
}

function issuerFields({ did, role, party }: CredentialContents): Row {
  return { issuer: did, issuerRole: role, issuerName: party?.name };
}

async function exportUntp(cli: Invocation, unit: Id<"unit">, flags: ExportFlags): Promise<Export> {
  const { api, options } = cli.client;
  const { trusted, crypto } = options;
  const did = await checkDid(flags.did);
  const signer = await cli.client.signer();
  const proof = await exportPassport(api, trusted, { unit }, crypto);
  const input = { proof, trusted, crypto, did, baseUrl: flags.url ?? cli.client.linkUrl };
  const { issueCredential } = await loadStandards();
  const issued = await issueCredential(input, signer);
  if (issued.role === "third party") {
    cli.warn("Your key is not that of the unit's maker or designer, and the credential says so.");
  }
  return { passport: issued.passport, text: issued.jwt, extension: "jwt", fields: issuerFields(issued) };
}

async function exportAas({ client }: Invocation, unit: Id<"unit">, flags: ExportFlags): Promise<Export> {
  const { street, postcode, city, url: baseUrl = client.linkUrl } = flags;
  if (!street || !postcode || !city) {
    throw usageError(
      "a nameplate needs the maker's address, which is not on the ledger",
      "Pass --street, --postcode and --city.",
    );
  }
  const { readProvenPassport, nameplateEnvironment } = await loadStandards();
  const passport = await readProvenPassport(new NodePassportSource(client.api, client.light), unit);
  const environment = nameplateEnvironment(passport, { baseUrl, address: { street, postcode, city } });
  return {
    passport,
    text: `${JSON.stringify(environment, undefined, 2)}\n`,
    extension: "aas.json",
    fields: {},
  };
}

const exportCommand = command("unit export <unit>", {
  summary: "Export a unit as a signed product passport or a digital nameplate",
  details:
    "The format untp is a UN Transparency Protocol passport: a W3C Verifiable Credential that you sign with your key, and that carries the ledger's proof. The format aas is an Asset Administration Shell nameplate.",
  examples: [
    "unit export WHEEL-HUB-1 --format untp --did did:web:mia.example --url https://id.mia.example --as mia",
    'unit export WHEEL-HUB-1 --format aas --street "Werkstrasse 1" --postcode 70173 --city Stuttgart',
  ],
  flags: [
    requiredOption("--format <format>", "The format").choices(["untp", "aas"]),
    makerOption(),
    ["-o, --out <path>", "Where to save it (default: SERIAL.jwt or SERIAL.aas.json)"],
    ["--url <url>", "The public URL of your resolver, a node or a static passport (default: --node)"],
    ["--did <did>", "For untp: your did:web"],
    ["--as <key>", "For untp: your key, if you have several (env: TOUCHMARK_AS)"],
    ["--street <street>", "For aas: the maker's street and number"],
    ["--postcode <code>", "For aas: the maker's postcode"],
    ["--city <city>", "For aas: the maker's city"],
  ],
}).onRead(async (cli, name: string, flags: ExportFlags) => {
  const { channel } = cli.session;
  if (channel !== undefined) {
    throw usageError(
      "a channel's records are private, so its units cannot be exported",
      `Publish a unit with \`touchmark channel disclose ${channel} UNIT\`.`,
    );
  }
  checkBaseUrl(flags.url);

  const { id } = await findUnit(cli, name, flags);
  const exporter = flags.format === "untp" ? exportUntp : exportAas;
  const { passport, text, extension, fields } = await exporter(cli, id, flags);
  const { warningCodes } = await loadStandards();

  const { serial } = passport.product.unit;
  const { out: file = `${serial.replace(/[^\w-]/g, "_")}.${extension}` } = flags;
  saveOutput(file, text);

  const { url = cli.client.linkUrl } = flags;
  if (isLoopbackUrl(url)) {
    cli.warn(
      `The product's id starts with ${url}, which only this computer can reach. Before you share the file, export it again with --url and a public address.`,
    );
  }
  const warnings = warningCodes(passport);
  cli.done({
    message: `Exported ${serial}.`,
    fields: { file, ...fields, warnings: cli.session.isJson ? warnings : warnings.join(", ") || "none" },
  });
});

export const addDidDocumentCommands = command("integrations did-document <did>", {
  summary: "Write the did:web document of a key, for a static web site",
  details: "Verifiers of your product passports download it. The integration server serves its own.",
  examples: ["integrations did-document did:web:mia.example --as mia"],
  flags: [["-o, --out <path>", "Where to save the document", "did.json"], KEY_FLAG],
}).onSession(async (session, text: string, flags: { readonly out: string; readonly as?: string }) => {
  const did = await checkDid(text);
  const { didDocument, didDocumentUrl } = await loadStandards();
  const publicKey = Buffer.from(await session.publicKey(flags.as), "hex");
  const document = await didDocument(did, publicKey);
  saveOutput(flags.out, `${JSON.stringify(document, undefined, 2)}\n`);
  session.out.note("Saved the DID document. Publish it at this URL.");
  session.out.record({ file: flags.out, url: didDocumentUrl(did) });
});

function readCredential(file: string, bytesMax: number): string {
  try {
    const stats = statSync(file);
    if (stats.isFile() && stats.size <= bytesMax) return readFileSync(file, "utf8").trim();
  } catch (cause) {
    throw usageError(`cannot read ${file}`, "Check the path.", cause);
  }
  throw usageError(`${file} is not a file of at most ${bytesMax} bytes`, "Check that it is the right file.");
}

async function verifyFile(session: Session, file: string, documentFile: string | undefined) {
  const { verifyCredential, resolveDid, CREDENTIAL_BYTES_MAX } = await loadStandards();
  const trusted = await session.refreshedTrust();
  const resolve = (did: string) =>
    documentFile === undefined ? resolveDid(did) : readJson(session.io, documentFile);
  const jwt = readCredential(file, CREDENTIAL_BYTES_MAX);
  return await verifyCredential(jwt, { trusted, crypto: NATIVE_CRYPTO, resolve }).catch((error: unknown) => {
    if (!(error instanceof InputError)) throw error;
    const exit = error.code === "DID_UNRESOLVED" ? EXIT.unreachable : EXIT.unproven;
    throw new CliError(error.code, exit, error.message, error.advice);
  });
}

async function printCredential({ out, isJson }: Session, contents: CredentialContents): Promise<void> {
  const { product, authenticity, time } = contents.passport;
  const { warningCodes, warningText } = await loadStandards();
  const warnings = warningCodes(contents.passport);
  const warning = warningText(warnings);
  const id = idToText("unit", product.id);

  out.note("The signature and the ledger proof are valid, and the claims agree with the proof.");
  if (contents.role !== "maker") out.note("The issuer is NOT the unit's maker.");
  // A unit that failed inspection can still be genuine.
  if (warning !== undefined) out.note(warning);
  out.note("", ...authenticityLines(authenticity));

  out.record({
    ...(isJson && { authenticity: authenticityJson(authenticity) }),
    serial: product.unit.serial,
    gtin: product.gtin?.gtin,
    maker: product.maker.name,
    warnings: isJson ? warnings : warnings.join(", ") || "none",
    ...issuerFields(contents),
    ledgerTime: timeToText(time),
    id,
  });
  out.note("", `Later recalls and thefts are not included. To check, run: touchmark unit verify ${id}`);
}

const verifyCredentialCommand = command("unit verify-credential <file>", {
  summary: "Verify a product passport credential",
  details:
    "Checks its signature through did:web, its ledger proof against a genesis (see --trust), and that its claims agree with the proof. It needs no key. It contacts no node, except the saved network's witnesses. Exits with code 9 if a check fails, and with code 11 if the credential is valid but the unit was not genuine.",
  examples: [
    "unit verify-credential WHEEL-HUB-1.jwt",
    "unit verify-credential WHEEL-HUB-1.jwt --did-document did.json --trust genesis.json",
  ],
  flags: [["--did-document <file>", "Use this DID document instead of downloading it"]],
}).onSession(async (session, file: string, flags: { readonly didDocument?: string }) => {
  const contents = await verifyFile(session, file, flags.didDocument);
  await printCredential(session, contents);
  requireGenuine(contents.passport.authenticity);
});

export const addUnitExportCommands = commands(exportCommand, verifyCredentialCommand);
