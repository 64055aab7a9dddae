import { parseNamedMeasurement, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type CertificateSubject, certificates, designVersions, kits } from "@touchmark/state";
import { resolve, resolveAnyLot } from "@touchmark/tasks";
import { issueCertificate, revokeCertificate } from "@touchmark/tasks/certification";
import { textDocument } from "@touchmark/tasks/files";
import { Argument, type Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import {
  fileField,
  findMachine,
  findUnit,
  makerOption,
  optionalFile,
  optionalPeriod,
  optionalStandard,
  parseVerdict,
  type UnitFlags,
  verdictOption,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

const KINDS = ["design", "kit", "lot", "unit", "machine"] as const;
type Kind = (typeof KINDS)[number];

interface IssueFlags extends UnitFlags {
  readonly standard?: string;
  readonly verdict: string;
  readonly measure?: readonly string[];
  readonly report?: string;
  readonly validFor?: string;
}

async function findSubject(
  cli: Invocation,
  kind: Kind,
  text: string,
  flags: UnitFlags,
): Promise<CertificateSubject> {
  switch (kind) {
    case "design":
      return { kind: "version", id: (await resolve(cli.client, designVersions, text)).id };
    case "kit":
      return { kind, id: (await resolve(cli.client, kits, text)).id };
    case "lot":
      return { kind, id: (await resolveAnyLot(cli.client, text)).id };
    case "unit":
      return { kind, id: (await findUnit(cli, text, flags)).id };
    case "machine":
      return { kind, id: (await findMachine(cli, text)).id };
  }
}

export function addCertificateCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "certification certificate");
  const issue = defineCommand(noun, "issue", {
    summary: "Certify that something passed or failed a standard, as an accredited certifier or laboratory",
    details: "To certify a machine together with its encryption key, use `touchmark machine certify`.",
    examples: [
      "certification certificate create unit WHEEL-HUB-1 --verdict pass --measure load=1.2kN --as certifier",
    ],
  })
    .addArgument(new Argument("<kind>", "The kind of subject").choices(KINDS))
    .argument("<subject>", "Its title, material, serial number or id")
    .option("--standard <code>", "The standard (default: the only one that you are accredited for)")
    .addOption(verdictOption())
    .option("--measure <name=value>", "A measured value, such as strength=48MPa, repeatable", collect)
    .option("--report <file>", "The certificate's text. It is public")
    .option("--valid-for <duration>", "How long it is valid (default: until it is revoked)")
    .addOption(makerOption());
  onWrite(issue, sessionOf, async (cli, kind: Kind, name: string, flags: IssueFlags) => {
    const verdict = parseVerdict(flags.verdict);
    const result = await issueCertificate(cli.client, {
      subject: await findSubject(cli, kind, name, flags),
      standard: await optionalStandard(cli, flags.standard),
      verdict,
      values: flags.measure?.map(parseNamedMeasurement),
      document: await optionalFile(flags.report),
      validFor: optionalPeriod("--valid-for", flags.validFor),
    });
    cli.done({
      message: `Issued a ${verdict} certificate for the ${kind} ${name}.`,
      fields: { certificate: idToText("cert", result.certificate), ...fileField(result) },
      next: [`certification certificate show ${shortId("cert", result.certificate)}`],
    });
  });

  const revoke = defineCommand(noun, "revoke <certificate>", {
    summary: "Revoke a certificate permanently, as its issuer or the standards body",
    examples: ['certification certificate revoke cert1k3v9x2mq --reason "Wrong sample" --as certifier'],
  }).addOption(requiredOption("--reason <text>", "Why. It is public"));
  onWrite(revoke, sessionOf, async (cli, name: string, flags: { readonly reason: string }) => {
    const { id } = await resolve(cli.client, certificates, name);
    const result = await revokeCertificate(cli.client, {
      certificate: id,
      document: textDocument(flags.reason),
    });
    cli.done({
      message: "Revoked the certificate.",
      fields: { certificate: idToText("cert", id), ...fileField(result) },
    });
  });
}
