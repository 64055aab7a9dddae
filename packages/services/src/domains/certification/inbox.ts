/** Inbox rules for programmes. */
import {
  type Audit,
  accreditationOf,
  audits,
  failedAudits,
  isAppointed,
  isIndependent,
  isInGoodStanding,
  type Office,
  type Programme,
  programmes,
  standards,
} from "@touchmark/state";
import { textIn } from "../../indexer/database.ts";
import { idText, storedId } from "../../indexer/ids.ts";
import { entry, type InboxContext, type InboxEntry, isVerifiedAs } from "../../indexer/inbox-rule.ts";
import { EVERYONE, type InboxRead, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

/** `own` are the audits of this programme. */
function* programmeEntries(
  ctx: InboxContext,
  programme: Programme,
  own: readonly Audit[],
): Iterable<InboxEntry> {
  const { standard, producer, status, lapsesAt } = programme;
  const { acting: holder, now } = ctx;
  if (status !== "APPLIED" || !isIndependent(ctx, holder, producer, now)) return;
  if (!isAppointed(ctx, producer, holder)) return;
  const holds = (office: Office) => accreditationOf(ctx, { standard, holder, office }, now) !== undefined;
  const { auditMaxAge, status: edition } = ctx.require(standards, standard);
  if (edition !== "CURRENT") return;
  const usable = own.filter(
    (it) =>
      it.verdict === "PASS" &&
      it.at > (ctx.get(failedAudits, it.programme) ?? 0n) &&
      now - it.at <= auditMaxAge &&
      isInGoodStanding(ctx, it.accreditation),
  );
  const otherwise = "The application lapses.";
  if (usable.length === 0 && holds("auditor")) yield entry("programme.audit", lapsesAt, otherwise);
  if (holds("certifier") && usable.some((it) => isIndependent(ctx, holder, it.auditor, now))) {
    yield entry("programme.certify", lapsesAt, otherwise);
  }
}

/** The newest audits of one programme that the inbox examines. */
const AUDITS_MAX = 100;
const NEWEST_AUDITS = `SELECT id FROM audits WHERE programme = ? ORDER BY time DESC, id DESC LIMIT ${AUDITS_MAX}`;

/** Returns the ids of the audits of each programme whose producer has appointed the participant. */
async function loadAudits({ sql, ctx }: InboxRead, records: readonly string[]) {
  const byProgramme = new Map<string, readonly string[]>();

  for (const text of records) {
    const producer = ctx.get(programmes, storedId("prog", text))?.producer;
    if (producer === undefined || !isAppointed(ctx, producer, ctx.acting)) continue;

    const rows = await sql.query(NEWEST_AUDITS, [text]);
    byProgramme.set(
      text,
      rows.map((it) => textIn(it, "id")),
    );
  }

  return byProgramme;
}

export const CERTIFICATION_INBOX: readonly InboxSource[] = [
  recordSource("prog", programmes, {
    name: "programme",
    parties: { public: ({ status }) => (status === "APPLIED" ? [EVERYONE] : []) },
    deadline: (it) => it.lapsesAt,
    readsFor: ({ ctx, me }) => (isVerifiedAs(ctx, me, "auditor", "certifier") ? [EVERYONE] : []),
    async loadEntries(read, records) {
      const byProgramme = await loadAudits(read, records);

      return (ctx, programme, id) => {
        const texts = byProgramme.get(idText("prog", id)) ?? [];
        const own = texts.flatMap((it) => ctx.get(audits, storedId("audt", it)) ?? []);
        return programmeEntries(ctx, programme, own);
      };
    },
  }),
];
