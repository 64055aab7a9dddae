import { idToText } from "@touchmark/core";
import type { Domain } from "../domain.ts";
import { CERTIFICATION_INBOX } from "./inbox.ts";
import { CERTIFICATION_ROWS } from "./rows.ts";

/** A programme's certifier lists its audits. Of those from before the certification, it gets only the newest. */
const RELISTED_AUDITS_MAX = 100;
const AUDITS_OF_PROGRAMME = `SELECT 'audt' AS kind, id FROM audits WHERE programme = ?
  ORDER BY time DESC, id DESC LIMIT ${RELISTED_AUDITS_MAX}`;

export const certificationDomain: Domain = {
  name: "certification",
  tables: [
    {
      name: "qualifications",
      columns: "id TEXT PRIMARY KEY, holder TEXT NOT NULL, standard TEXT NOT NULL",
      indexes: { qualifications_by_holder: "(holder, standard)" },
      recordColumn: "id",
    },
    {
      name: "audits",
      columns: "id TEXT PRIMARY KEY, programme TEXT NOT NULL, time INTEGER NOT NULL",
      indexes: { audits_by_programme: "(programme, time, id)" },
      recordColumn: "id",
    },
    {
      name: "expiries",
      columns: "id TEXT PRIMARY KEY, issuer TEXT NOT NULL, time INTEGER NOT NULL",
      indexes: { expiries_by_issuer: "(issuer, time)" },
      recordColumn: "id",
    },
  ],
  rows: CERTIFICATION_ROWS,
  dependants: { "programme.certified": (it) => [[AUDITS_OF_PROGRAMME, idToText("prog", it.programme)]] },
  inbox: CERTIFICATION_INBOX,
  activity: { "certificate.issued": (it) => [{ company: it.issuer, metric: "certified" }] },
};
