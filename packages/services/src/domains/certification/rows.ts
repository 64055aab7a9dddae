import { idToText } from "@touchmark/core";
import {
  accreditations,
  audits,
  batches,
  type Certificate,
  type CertificateSubject,
  certificates,
  kits,
  lotProducers,
  lots,
  programmes,
  type StateView,
  standards,
  units,
} from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type Listing, type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";
import { lotName } from "../production/rows.ts";

/** Only what the subject's label shows. */
function subjectListing(state: StateView, subject: CertificateSubject): Listing {
  switch (subject.kind) {
    case "version":
      return { version: subject.id };
    case "kit":
      return { version: state.get(kits, subject.id)?.version };
    case "machine":
      // The certificate is public, but the machine's serial number is only for members.
      return {};
    case "unit": {
      const unit = state.get(units, subject.id);
      return { name: unit?.serial, readers: { producer: unit?.maker } };
    }
    case "lot": {
      const lot = state.get(lots, subject.id);
      return {
        name: lot && lotName(state, lot),
        version: state.get(batches, subject.id)?.version,
        readers: { producer: lot?.parents.length === 0 ? state.get(lotProducers, subject.id) : undefined },
      };
    }
  }
}

function certificateListing(
  state: StateView,
  { subject, standard, verdict, revokedBy }: Certificate,
): Listing {
  const { name, version, readers } = subjectListing(state, subject);
  const { code, body } = state.get(standards, standard) ?? {};
  return {
    name: name === undefined ? code : `${code} for ${name}`,
    version,
    status: revokedBy === undefined ? verdict : "REVOKED",
    readers: { ...readers, body },
  };
}

export const CERTIFICATION_ROWS: readonly RowRule[] = [
  rowRule("stnd", standards, ({ code }) => ({ name: code })),
  rowRule("accr", accreditations, ({ standard, holder, office }, { state }) => {
    const { code, body } = state.get(standards, standard) ?? {};
    return { listing: { name: code, words: [office], partners: [holder], readers: { body } } };
  }),
  rowRule("prog", programmes, ({ producer, standard, class: name }, { state, text }) => ({
    name,
    listing: { words: [state.get(standards, standard)?.code], partners: [producer] },
    details: {
      qualifications: [{ id: text, holder: accountText(producer), standard: idToText("stnd", standard) }],
    },
  })),
  rowRule("audt", audits, ({ programme, verdict, at }, { state, text }) => {
    const { producer, certifier, standard, class: name } = state.get(programmes, programme) ?? {};
    const { code, body } = (standard && state.get(standards, standard)) ?? {};
    return {
      parties: { producer },
      listing: { name, status: verdict, words: [code], partners: [producer], readers: { body, certifier } },
      details: { audits: [{ id: text, programme: idToText("prog", programme), time: toMilliseconds(at) }] },
    };
  }),
  rowRule("cert", certificates, (certificate, { state, text }) => {
    const { subject, standard, verdict, issuer, until, revokedBy } = certificate;
    const listing = certificateListing(state, certificate);
    if (verdict !== "PASS") return { listing };
    const canExpire = until !== undefined && revokedBy === undefined;
    const expiries = canExpire
      ? [{ id: text, issuer: accountText(issuer), time: toMilliseconds(until) }]
      : [];
    if (subject.kind !== "machine") return { listing, details: { expiries } };
    const row = { id: text, holder: idToText("mach", subject.id), standard: idToText("stnd", standard) };
    return { listing, details: { expiries, qualifications: [row] } };
  }),
];
