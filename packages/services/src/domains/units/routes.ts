import { getThread, Problem, type ThreadEntry } from "@touchmark/api";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import {
  decodeStored,
  eventDigest,
  eventSalt,
  isPassportEvent,
  type SaltSource,
  threadEventSchema,
  type UnitDetails,
  type UnitEvent,
  unitDetails,
  unitEvents,
} from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { type Route, route } from "../../api/router.ts";
import { PIECE_ROUTES } from "./piece-routes.ts";

/** N-160: a viewer that may not see the event gets only its salted digest. */
function toThreadEntry(
  salts: SaltSource,
  viewer: Viewer,
  { passport }: UnitDetails,
  { event: bytes, ...link }: UnitEvent,
): ThreadEntry {
  const event = decodeStored(threadEventSchema, bytes, unitEvents.name);
  const salt = eventSalt(salts, link.cause, bytes);
  const disclosed =
    isPassportEvent(event.kind, passport) || viewer.canSeeEvent(event) ? { salt, event } : undefined;
  return { ...link, kind: event.kind, digest: eventDigest(salts, salt, bytes), disclosed };
}

export const UNIT_ROUTES: readonly Route[] = [
  route(getThread, ({ chain: { view }, salts }, { path: { id: unit }, query: { after, limit }, viewer }) => {
    const details = view.get(unitDetails, unit);
    if (details === undefined) throw new Problem("RECORD_NOT_FOUND");
    if (!viewer.canSeeEntry(unitDetails, unit, details)) throw viewer.denial();
    const count = details.seq;
    const numbers = Array.from({ length: Math.min(limit, count - after) }, (_, at) => after + at);
    const items = Array.from(new ReadBudget().take(numbers), (seq) => {
      const stored = view.get(unitEvents, { unit, seq });
      if (stored === undefined) throw new Problem("DATA_DAMAGED");
      return toThreadEntry(requireSaltSource(salts, view, stored.height), viewer, details, stored);
    });
    const end = after + items.length;
    return { unit, items, next: end < count ? `${end}` : undefined };
  }),
  ...PIECE_ROUTES,
];
