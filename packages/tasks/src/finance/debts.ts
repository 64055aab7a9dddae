/** Descriptions that invoices and receivables share. */

import type { Invoice } from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";

/** For example "the invoice to cy for Wheel hub". */
export async function describeInvoice(client: TaskClient, { debtor, version }: Invoice): Promise<string> {
  return `the invoice to ${await participantName(client, debtor)} for ${await versionTitle(client, version)}`;
}
