/** Inbox rules for designs and contests. */
import { nextContestStep } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import {
  arbiterDraws,
  contests,
  type Design,
  designOffers,
  designs,
  designVersions,
  subjectOwner,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";

function* designEntries(ctx: InboxContext, { head }: Design, id: Id<"dsgn">): Iterable<InboxEntry> {
  const offer = ctx.get(designOffers, id);
  if (isMe(ctx, offer?.to)) {
    yield about("vers", head, entry("design.accept", offer?.until, "The offer expires."));
  }
}

function* contestEntries(ctx: InboxContext, id: Id<"vers">): Iterable<InboxEntry> {
  const contest = ctx.get(contests, id);
  if (contest === undefined) return;
  yield* drawEntries(ctx, { kind: "contest", id });
  const { arbiter, ruling, contester } = contest;
  const { by, until, otherwise } = nextContestStep(contest);
  const owner = subjectOwner(ctx, { kind: "version", id });
  if (by === "loser") {
    const authors = ctx.get(designVersions, id)?.authors.map((it) => it.payee) ?? [];
    const hasLost = ruling?.upheld
      ? isMe(ctx, owner, ...authors) && !isMe(ctx, contester)
      : isMe(ctx, contester);
    if (hasLost) yield entry("contest.appeal", until, otherwise);
  } else if (isMe(ctx, arbiter)) {
    yield entry("contest.resolve", until, otherwise);
  } else if (isMe(ctx, owner)) {
    yield entry(
      "contest.answer",
      undefined,
      "The arbiter decides without your evidence, and may not be able to read your file.",
    );
  }
}

export const DESIGN_INBOX: readonly InboxSource[] = [
  recordSource("dsgn", designs, {
    name: "designOffer",
    parties: { addressed: (_, { state, id }) => [state.get(designOffers, id)?.to] },
    deadline: (_, { state, id }) => state.get(designOffers, id)?.until,
    about: ["vers"],
    entries: designEntries,
  }),
  recordSource("vers", designVersions, {
    name: "contest",
    parties: {
      ownSigned({ status, confirmedAuthors }, { state, id }) {
        if (status !== "CONTESTED") return [];

        const owner = subjectOwner(state, { kind: "version", id });
        const respondent = state.get(arbiterDraws, { kind: "contest", id })?.respondent;
        return [owner, respondent, state.get(contests, id)?.contester, ...confirmedAuthors];
      },
      // A version can name an author without its consent.
      ownUnsigned: ({ status, authors }) => (status === "CONTESTED" ? authors.map((it) => it.payee) : []),
      disputes: (_, { state, id }) => [state.get(contests, id)?.arbiter],
    },
    deadline: (_, { state, id }) => state.get(contests, id)?.until,
    entries: (ctx, _, id) => contestEntries(ctx, id),
  }),
];
