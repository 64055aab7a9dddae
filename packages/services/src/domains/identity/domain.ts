import type { Domain } from "../domain.ts";
import { IDENTITY_INBOX } from "./inbox.ts";
import { IDENTITY_ROWS, invitationRows } from "./rows.ts";

export const identityDomain: Domain = {
  name: "identity",
  tables: [
    {
      name: "makers",
      columns: `id TEXT PRIMARY KEY, country TEXT NOT NULL, completed INTEGER NOT NULL, late INTEGER NOT NULL,
      disputed INTEGER NOT NULL, ruled_against INTEGER NOT NULL, words TEXT NOT NULL`,
      indexes: { makers_by_record: "(completed DESC, disputed, late, id)" },
      recordColumn: "id",
    },
    {
      name: "invitations",
      columns: "member TEXT NOT NULL, company TEXT NOT NULL, height INTEGER NOT NULL",
      indexes: { invitations_by_member: "(member, company)", invitations_by_height: "(height)" },
      isHistory: true,
      rowsOf: invitationRows,
    },
  ],
  rows: IDENTITY_ROWS,
  inbox: IDENTITY_INBOX,
  activity: {
    "participant.registered": ({ by }) => (by ? [{ company: by, metric: "verified" }] : []),
    "participant.verified": (it) => [{ company: it.by, metric: "verified" }],
  },
  routes: async () => (await import("./routes.ts")).IDENTITY_ROUTES,
};
