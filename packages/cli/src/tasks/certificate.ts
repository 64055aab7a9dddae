import {
  type CertificateSubject,
  certificates,
  designVersions,
  idToText,
  issueCertificate,
  kits,
  parseNamedMeasurement,
  resolve,
  resolveAnyLot,
  revokeCertificate,
  shortId,
  textDocument,
} from "@touchmark/client";
import { Argument, type Command } from "commander";
import { collect, requiredOption, subcommand } from "../common/flags.ts";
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
} from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task } from "../common/task.ts";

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
  task: Task,
  kind: Kind,
  text: string,
  flags: UnitFlags,
): Promise<CertificateSubject> {
  switch (kind) {
    case "design":
      return { kind: "version", id: (await resolve(task.client, designVersions, text)).id };
    case "kit":
      return { kind, id: (await resolve(task.client, kits, text)).id };
    case "lot":
      return { kind, id: (await resolveAnyLot(task.client, text)).id };
    case "unit":
      return { kind, id: (await findUnit(task, text, flags)).id };
    case "machine":
      return { kind, id: (await findMachine(task, text)).id };
  }
}

export function addCertificateTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "certificate");
  const issue = defineTask(noun, "issue", {
    summary: "Certify that something passed or failed a standard, as an accredited certifier or laboratory",
    details: "To certify a machine together with its encryption key, use `touchmark machine certify`.",
    examples: ["certificate issue unit WHEEL-HUB-1 --verdict pass --measure load=1.2kN --as certifier"],
  })
    .addArgument(new Argument("<kind>", "The kind of subject").choices(KINDS))
    .argument("<subject>", "Its title, material, serial number or id")
    .option("--standard <code>", "The standard (default: the only one that you are accredited for)")
    .addOption(verdictOption())
    .option("--measure <name=value>", "A measured value, such as strength=48MPa, repeatable", collect)
    .option("--report <file>", "The certificate's text. It is public")
    .option("--valid-for <duration>", "How long it is valid (default: until it is revoked)")
    .addOption(makerOption());
  onWrite(issue, sessionOf, async (task, kind: Kind, name: string, flags: IssueFlags) => {
    const verdict = parseVerdict(flags.verdict);
    const result = await issueCertificate(task.client, {
      subject: await findSubject(task, kind, name, flags),
      standard: await optionalStandard(task, flags.standard),
      verdict,
      values: flags.measure?.map(parseNamedMeasurement),
      document: await optionalFile(flags.report),
      validFor: optionalPeriod("--valid-for", flags.validFor),
    });
    task.done({
      message: `Issued a ${verdict} certificate for the ${kind} ${name}.`,
      fields: { certificate: idToText("cert", result.certificate), ...fileField(result) },
      next: [`certificate show ${shortId("cert", result.certificate)}`],
    });
  });

  const revoke = defineTask(noun, "revoke <certificate>", {
    summary: "Revoke a certificate permanently, as its issuer or the standards body",
    examples: ['certificate revoke cert1k3v9x2mq --reason "Wrong sample" --as certifier'],
  }).addOption(requiredOption("--reason <text>", "Why. It is public"));
  onWrite(revoke, sessionOf, async (task, name: string, flags: { readonly reason: string }) => {
    const { id } = await resolve(task.client, certificates, name);
    const result = await revokeCertificate(task.client, {
      certificate: id,
      document: textDocument(flags.reason),
    });
    task.done({
      message: "Revoked the certificate.",
      fields: { certificate: idToText("cert", id), ...fileField(result) },
    });
  });
}
