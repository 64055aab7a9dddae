/** What a certificate may be about: whose it is, and where the thing itself remembers it. */
import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designs, designVersions } from "../designs/records.ts";
import { machines } from "../identity/records.ts";
import { kits } from "../kits/records.ts";
import { CERTIFICATES_MAX, lots } from "../materials/records.ts";
import { certified } from "../units/events.ts";
import { units } from "../units/records.ts";
import { extendThread } from "../units/thread.ts";
import { holdersOf } from "../units/unit.ts";
import { type Certificate, type CertificateSubject, certificates, unitCertificates } from "./records.ts";

/** Owner, makers and authors: nobody judges what is theirs. */
export function partiesOf(ctx: Context, subject: CertificateSubject): readonly Id<"acct">[] {
  switch (subject.kind) {
    case "lot": {
      const { owner, producers } = ctx.need(lots, subject.id);
      return [owner, ...producers];
    }
    case "machine":
      return [ctx.need(machines, subject.id).owner];
    case "version": {
      const { design, authors } = ctx.need(designVersions, subject.id);
      return [ctx.need(designs, design).owner, ...authors.map((it) => it.payee)];
    }
    case "kit":
      return [ctx.need(kits, subject.id).author];
    case "unit": {
      const unit = ctx.need(units, subject.id);
      const { owner, custodian } = holdersOf(ctx, unit);
      return [unit.maker, owner, custodian, ...partiesOf(ctx, { kind: "version", id: unit.version })];
    }
  }
}

/** A lot carries its papers along, when it is split or merged, and a unit's are looked at before it is shipped. */
export function attach(
  ctx: Context,
  { subject, verdict }: Pick<Certificate, "subject" | "verdict">,
  id: Id<"cert">,
) {
  if (subject.kind === "unit") {
    extendThread(ctx, certified, { unit: subject.id, certificate: id, verdict });
    const papers = ctx.get(unitCertificates, subject.id) ?? [];
    if (verdict === "PASS") ctx.put(unitCertificates, subject.id, withPaper(ctx, papers, id));
  }
  if (subject.kind !== "lot") return;
  const lot = ctx.need(lots, subject.id);
  check(lot.status !== "WITHDRAWN", "WRONG_STATUS");
  const list = verdict === "PASS" ? lot.certificates : lot.findings;
  const added = withPaper(ctx, list, id);
  const lists = verdict === "PASS" ? { certificates: added } : { findings: added };
  ctx.put(lots, subject.id, { ...lot, ...lists });
}

/** Papers that were taken back don't keep new ones out: else a friend could fill the list, and revoke. */
function withPaper(ctx: Context, papers: readonly Id<"cert">[], id: Id<"cert">): readonly Id<"cert">[] {
  const isFull = papers.length === CERTIFICATES_MAX;
  const kept = isFull ? papers.filter((it) => ctx.need(certificates, it).revokedBy === undefined) : papers;
  check(kept.length < CERTIFICATES_MAX, "LIST_FULL");
  return [...kept, id];
}
