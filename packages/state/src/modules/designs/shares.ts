/** D-6: an author's share of a version to somebody else. It is the author's alone to give, whoever owns the design. */
import { compareBytes, equalBytes, type Id } from "@touchmark/core";
import { operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { tie, untie } from "../identity/guards.ts";
import { acct } from "../identity/records.ts";
import { shareAssigned } from "./events.ts";
import { designVersions, type Version, versionId } from "./records.ts";

type Authors = Version["authors"];

export const assign = operation({
  name: "design.assign",
  number: 406,
  fields: { version: versionId, to: acct },
  who: "an author",
  guard: "to another, who isn't CLOSED → its whole share is theirs, in any status: later posts follow",
  codes: ["SAME_PARTY"],
  events: [shareAssigned],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, to }) {
    const from = ctx.acting;
    const version = ctx.need(designVersions, id);
    const share = version.authors.find((it) => equalBytes(it.payee, from));
    if (share === undefined) return refuse("NOT_YOURS");
    check(!equalBytes(from, to), "SAME_PARTY");
    const others = version.authors.filter((it) => it !== share);
    const authors = withShare(others, to, share.bps);
    // Whoever had a share already is tied by it.
    if (authors.length > others.length) tie(ctx, to);
    untie(ctx, from);
    ctx.put(designVersions, id, { ...version, authors });
    ctx.emit(shareAssigned, { version: id, from, to, bps: share.bps });
  },
});

function withShare(authors: Authors, payee: Id<"acct">, bps: number): Authors {
  const had = authors.find((it) => equalBytes(it.payee, payee));
  const rest = authors.filter((it) => it !== had);
  return [...rest, { payee, bps: bps + (had?.bps ?? 0) }].sort((a, b) => compareBytes(a.payee, b.payee));
}
