/** What a participant's public page shows. Every record is proven, but a node can omit some from a list. */
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  accreditations,
  type CertificateSubject,
  type CreditRecord,
  certificateStatus,
  certificates,
  creditRecords,
  type Machine,
  machines,
  ordersLeft,
  programmes,
  type Reputation,
  reputations,
  standards,
} from "@touchmark/state";
import type { Found } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";

/** A certificate, a certified programme or an accreditation that is valid now. */
export interface Qualification {
  readonly id: string;
  /** The standard's code, such as `ISO 9001`. */
  readonly standard: string;
  /** For example "Producer of PLA". */
  readonly scope: string;
  readonly issuer: Id<"acct"> | undefined;
}

export interface Profile {
  /** The machines that are not retired. */
  readonly machines: readonly Found<"mach", Machine>[];
  readonly qualifications: readonly Qualification[];
  /** Undefined until the participant has had an order on that side. */
  readonly asMaker: Reputation | undefined;
  readonly asBuyer: Reputation | undefined;
  /** the orders that it accepted as a maker, and left after checking their files. */
  readonly ordersLeft: number;
  /** Undefined if the participant has never defaulted on an invoice. */
  readonly credit: CreditRecord | undefined;
}

/** In members mode, the reader must be a verified business. */
export async function readProfile(client: TaskClient, who: Id<"acct">): Promise<Profile> {
  const of = idToText("acct", who);
  const [owned, asMaker, asBuyer, held] = await Promise.all([
    findRelated(client, machines, of, (it) => equalBytes(it.owner, who) && it.status !== "RETIRED"),
    client.get(reputations, { who, side: "maker" }),
    client.get(reputations, { who, side: "buyer" }),
    heldQualifications(client, who),
  ]);
  const certified = await Promise.all(
    owned.map(({ id, record }) =>
      validCertificates(client, { kind: "machine", id }, `${record.model} (${record.serial})`),
    ),
  );
  const [credit, left = 0] = await Promise.all([client.get(creditRecords, who), client.get(ordersLeft, who)]);
  return {
    machines: owned,
    qualifications: [...held, ...certified.flat()],
    asMaker,
    asBuyer,
    ordersLeft: left,
    credit,
  };
}

async function heldQualifications(client: TaskClient, who: Id<"acct">): Promise<readonly Qualification[]> {
  const of = idToText("acct", who);
  const [producing, offices] = await Promise.all([
    findRelated(client, programmes, of, (it) => equalBytes(it.producer, who) && it.status === "ACTIVE"),
    findRelated(client, accreditations, of, (it) => equalBytes(it.holder, who) && it.status === "ACTIVE"),
  ]);
  return await Promise.all([
    ...producing.map(async ({ id, record }) => {
      const { code } = await client.require(standards, record.standard);
      return {
        id: idToText("prog", id),
        standard: code,
        scope: `Producer of ${record.class}`,
        issuer: record.certifier,
      };
    }),
    ...offices.map(async ({ id, record }) => {
      const { code, body } = await client.require(standards, record.standard);
      return { id: idToText("accr", id), standard: code, scope: `Accredited ${record.office}`, issuer: body };
    }),
  ]);
}

/** The certificates that a subject has passed and that are valid now. `scope` names the subject. */
export async function validCertificates(
  client: TaskClient,
  subject: Extract<CertificateSubject, { readonly kind: "machine" | "version" }>,
  scope: string,
): Promise<readonly Qualification[]> {
  const of = subject.kind === "machine" ? idToText("mach", subject.id) : idToText("vers", subject.id);
  const passed = await findRelated(
    client,
    certificates,
    of,
    (it) => equalBytes(it.subject.id, subject.id) && it.verdict === "PASS",
  );
  const checked = passed.map(async ({ id, record }) => {
    if ((await withProvenState(client, (state) => certificateStatus(state, id, client.now()))) !== "VALID") {
      return [];
    }
    const { code } = await client.require(standards, record.standard);
    return [{ id: idToText("cert", id), standard: code, scope, issuer: record.issuer }];
  });
  return (await Promise.all(checked)).flat();
}
