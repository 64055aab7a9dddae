/** Who may act under a standard. */
import type { Id } from "@touchmark/core";
import { type Context, isSameId, requireActing, requireRole } from "@touchmark/engine";
import { type Programme, type Standard, standards } from "../../records/certification.ts";

/** Returns the standard if the acting participant published it and still has the `standards` role. */
export function requireStandardsBody(ctx: Context, id: Id<"stnd">): Standard {
  const standard = ctx.require(standards, id);
  requireActing(ctx, standard.body);
  requireRole(ctx, ctx.acting, "standards");
  return standard;
}

/** Whether the acting participant is the programme's certifier or standards body. Refuses if neither. */
export function requireOverseer(ctx: Context, { certifier, standard }: Programme): "certifier" | "body" {
  if (isSameId(certifier, ctx.acting)) return "certifier";
  requireStandardsBody(ctx, standard);
  return "body";
}
