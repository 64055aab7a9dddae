/** GS1 Serial Shipping Container Codes: reading them from a scanner, and choosing new ones. */
import { InputError } from "@touchmark/client";
import { equalBytes, idToText } from "@touchmark/core";
import {
  companyPrefixes,
  isCompanyPrefix,
  isSscc,
  leadingPrefixes,
  type Shipment,
  SSCC_BLOCK_DIGITS,
  SSCC_BLOCK_SIZE,
  SSCC_BLOCKS_MAX,
  shipments,
  ssccOf,
  usedSsccs,
} from "@touchmark/state";
import { linkedRecords } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";

const SCAN_FORMATS = [
  /^(\d{18})$/,
  // Raw data can start with a symbology identifier and a group separator, and continue with other elements.
  /^(?:\][A-Za-z]\d)?\p{Cc}?00(\d{18})/u,
  /\p{Cc}00(\d{18})/u,
  /\(00\)(\d{18})(?!\d)/,
  /^https?:\/\/[^?#]+\/00\/(\d{18})(?:$|[/?#])/i,
];

/** The 18 digits in raw GS1 data, in the text under a barcode, or in a Digital Link. The check digit may be wrong. */
export function ssccIn(scan: string): string | undefined {
  const text = scan.replaceAll(/\s/g, "");
  return SCAN_FORMATS.map((it) => it.exec(text)?.[1]).find((it) => it !== undefined);
}

export function parseSscc(scan: string): string {
  const sscc = ssccIn(scan);
  if (sscc === undefined) {
    throw new InputError(
      `${JSON.stringify(scan)} is not an SSCC`,
      "Scan the barcode marked (00), or type its 18 digits.",
    );
  }
  if (isSscc(sscc)) return sscc;
  throw new InputError(`the SSCC ${sscc} has a wrong check digit`, "Scan or type it again.");
}

/** The ledger cannot list a company's prefixes, so the default comes from one of its shipments. */
async function ownPrefix(client: TaskClient, given: string | undefined): Promise<string> {
  const me = await client.me();
  const isOwn = async (prefix: string) => {
    const record = isCompanyPrefix(prefix) ? await client.get(companyPrefixes, prefix) : undefined;
    return record !== undefined && equalBytes(record.holder, me);
  };

  if (given !== undefined) {
    if (await isOwn(given)) return given;
    throw new InputError(
      `${given} is not your confirmed GS1 Company Prefix`,
      "Ask a registrar to confirm it.",
      "PREFIX_UNCONFIRMED",
    );
  }

  const hasCodes = (it: Shipment) => equalBytes(it.sender, me) && it.ssccs.length > 0;
  const earlier = await linkedRecords(client, shipments, idToText("acct", me), hasCodes).next();
  const [sscc = ""] = earlier.done ? [] : earlier.value.record.ssccs;
  for (const prefix of leadingPrefixes(sscc.slice(1))) if (await isOwn(prefix)) return prefix;

  throw new InputError(
    "each pallet and case needs an SSCC",
    "Give your GS1 Company Prefix, or your own SSCCs.",
  );
}

function randomDigits(count: number): string {
  return Array.from(crypto.getRandomValues(new Uint32Array(count)), (it) => it % 10).join("");
}

/** SH-6: random blocks let despatches run concurrently, and do not show a customer how much the company ships. */
export async function newSsccs(
  client: TaskClient,
  count: number,
  givenPrefix: string | undefined,
): Promise<readonly string[]> {
  if (count === 0) return [];
  const prefix = await ownPrefix(client, givenPrefix);
  const sender = await client.me();
  const codes = new Set<string>();
  for (let tries = 0; tries < SSCC_BLOCKS_MAX; tries++) {
    const block = randomDigits(1) + prefix + randomDigits(SSCC_BLOCK_DIGITS - 1 - prefix.length);
    const used = (await getIfReadable(client, usedSsccs, { sender, block })) ?? [];
    for (let number = 0; number < SSCC_BLOCK_SIZE; number++) {
      if (!used.includes(number)) codes.add(ssccOf(block, number));
    }
    if (codes.size >= count) return [...codes].slice(0, count);
  }
  throw new InputError(`the prefix ${prefix} has too few unused SSCCs`, "Use another prefix.", "SSCC_USED");
}
