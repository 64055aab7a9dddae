import { idToText } from "@touchmark/core";
import { audits, certificates, programmes, standards } from "@touchmark/state";
import { accountText } from "../ids.ts";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export const CERTIFICATION_ROWS: readonly RowRule[] = [
  rowRule("stnd", standards, ({ code }) => ({ name: code })),
  rowRule("prog", programmes, ({ producer, standard, class: name }, { text }) => ({
    name,
    details: {
      qualifications: [{ id: text, holder: accountText(producer), standard: idToText("stnd", standard) }],
    },
  })),
  rowRule("audt", audits, ({ programme }, { state }) => ({
    parties: { producer: state.get(programmes, programme)?.producer },
  })),
  rowRule("cert", certificates, ({ subject, standard, verdict }, { text }) => {
    if (subject.kind !== "machine" || verdict !== "PASS") return {};
    const row = { id: text, holder: idToText("mach", subject.id), standard: idToText("stnd", standard) };
    return { details: { qualifications: [row] } };
  }),
];
