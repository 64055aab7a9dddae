import { type Id, toId } from "@touchmark/core";
import { accreditations, audits, certificates, programmes, standards } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Domain, InboxTexts } from "../../runtime/domain.ts";

async function codeOf(client: TaskClient, { standard }: { readonly standard: Id<"stnd"> }): Promise<string> {
  return (await client.require(standards, standard)).code;
}

async function certificateTitle(client: TaskClient, id: Uint8Array): Promise<string> {
  return `${await codeOf(client, await client.require(certificates, toId("cert", id)))} certificate`;
}

async function auditTitle(client: TaskClient, id: Uint8Array): Promise<string> {
  const { programme } = await client.require(audits, toId("audt", id));
  return `Audit of ${(await client.require(programmes, programme)).class}`;
}

async function accreditationTitle(client: TaskClient, id: Uint8Array): Promise<string> {
  const record = await client.require(accreditations, toId("accr", id));
  return `${await participantName(client, record.holder)}, ${record.office} for ${await codeOf(client, record)}`;
}

export const certificationDomain: Domain = {
  name: "certification",
  title: "Certification",
  prefixes: ["certification"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["standards", "accreditations", "programmes", "audits", "certificates"],
  records: {
    stnd: { isSearched: true },
    accr: { title: accreditationTitle },
    prog: { titlePrefix: "Programme for", isSearched: true },
    audt: { title: auditTitle },
    cert: { title: certificateTitle, isSearched: true },
  },
  events: { "programme.applied": "Application submitted" },
  inbox: {
    "programme.audit": { summary: "Audit a programme", risk: "work" },
    "programme.certify": { summary: "Certify an audited programme", risk: "work" },
  } satisfies InboxTexts<"certification">,
};
