import { partLabel } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import {
  type Bill,
  bills,
  contests,
  designOffers,
  designs,
  designVersions,
  isListed,
  kits,
  licences,
  ownerOfVersion,
  subjectOwner,
  versionsOfLine,
  withheldRoyalties,
} from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";
import { partRow, supplierNumbers } from "../parts/search.ts";

function billRows(assembly: string, owner: Id<"acct"> | undefined, bill: Bill | undefined) {
  const parts = new Set(bill?.lines.flatMap(versionsOfLine).map((it) => idToText("vers", it)));
  return [...parts].map((part) => ({ assembly, part, owner: owner && accountText(owner) }));
}

export const DESIGN_ROWS: readonly RowRule[] = [
  rowRule("dsgn", designs, ({ head, status }, { state, id }) => ({
    version: head,
    listing: { isHidden: status === "PART" || status === "UNLISTED" },
    parties: { offer: state.get(designOffers, id)?.to },
  })),
  rowRule("vers", designVersions, (version, { state, id, text }) => {
    const { design, seq, metaDigest, processDigest, status, policy, part } = version;
    const related = [{ kind: "dsgn", id: design }] as const;
    // D-12: without a row in `versions`, an unlisted part stays out of the catalogue.
    if (status === "UNLISTED") return { version: id, related, listing: { isHidden: true } };

    const contest = state.get(contests, id);
    const isAvailable = status === "LIVE" || contest?.wasLive === true;
    const row = {
      id: text,
      design: idToText("dsgn", design),
      seq,
      meta_digest: bytesToHex(metaDigest),
      process_digest: processDigest && bytesToHex(processDigest),
    };

    const owner = subjectOwner(state, { kind: "version", id });
    // PT-4: only a part's owner may search its suppliers' numbers.
    const ownerReaders =
      part === undefined
        ? { designer: owner }
        : { partOwner: owner, authors: undefined, confirmedAuthors: undefined };

    return {
      version: id,
      listing: {
        part: part && { label: partLabel(part), name: part.name },
        words: part === undefined ? [] : supplierNumbers(state, id),
        readers: { contester: undefined, arbiter: undefined, ...ownerReaders },
      },
      parties: {
        owner,
        contester: contest?.contester,
        arbiter: contest?.arbiter,
      },
      held: { contestBond: contest?.bond, withheldRoyalties: contest && state.get(withheldRoyalties, id) },
      details: {
        ...(part === undefined
          ? {
              versions: [
                { ...row, is_available: Number(isAvailable), is_listed: Number(isListed({ policy })) },
              ],
            }
          : { parts: [partRow(state, id, part)] }),
        bill_lines: billRows(text, ownerOfVersion(state, id), state.get(bills, id)),
      },
      related,
    };
  }),
  rowRule("kit", kits, ({ version }) => ({ version })),
  rowRule("licn", licences, ({ version }) => ({ version })),
];
