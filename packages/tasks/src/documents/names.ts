/** Companies and parts, as a document for another company names them. */
import type { Id } from "@touchmark/core";
import { findParty, type Parties } from "@touchmark/standards/parties";
import { designVersions, participants } from "@touchmark/state";
import { partyOf } from "../domains/invoices/purchase-charges.ts";
import { addressLines } from "../domains/messages/address-text.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/** The ledger has only a member's name and country, so the address comes from the parties file. */
export async function memberAddress(
  client: TaskClient,
  id: Id<"acct">,
  parties: Parties | undefined,
): Promise<readonly string[]> {
  const member = await partyOf(client, id);
  const listed = parties && findParty(parties, member);

  if (listed === undefined) {
    const country = (await getIfReadable(client, participants, id))?.country;
    if (country === undefined) return [member.name];
    return addressLines({ name: member.name, street: "", postcode: "", town: "", country });
  }

  const { name, street = "", postcode = "", city: town = "", country, vatId } = listed;
  const address = addressLines({ name, street, postcode, town, country });
  return vatId === undefined ? address : [...address, `VAT number ${vatId}`];
}

/** Adds the part's name below its number. A hidden name stays hidden, because the document leaves the company. */
export async function withPartName(
  client: TaskClient,
  title: string,
  version: Id<"vers"> | undefined,
): Promise<string> {
  const record = version && (await getIfReadable(client, designVersions, version));
  const name = record?.part?.name;
  return name && name !== title ? `${title}\n${name}` : title;
}
