/** N-613: the URL of a tap travels in the fragment of a page's address, which a browser sends to no server. */
import { type Id, idToText } from "@touchmark/core";

const RESERVATION_KEY = "touchmark.reservedTap";
const RESERVATION_MS = 5 * 60_000;

export function tapInAddress(): string | undefined {
  return new URLSearchParams(location.hash.slice(1)).get("tap") ?? undefined;
}

/** The page of the app that activates a seal or confirms its receipt. */
export function tagPageOf(seal: Id<"seal">, tap?: string): string {
  const fragment = tap === undefined ? "" : `#${new URLSearchParams({ tap })}`;
  return `/units/check/${idToText("seal", seal)}${fragment}`;
}

/** Makes the passport pass the seal's next tap to the app unused. A tap opens a new tab, so this is local storage. */
export function reserveNextTap(seal: Id<"seal">): void {
  localStorage.setItem(RESERVATION_KEY, `${idToText("seal", seal)} ${Date.now() + RESERVATION_MS}`);
}

/** Returns true at most once for each reservation. */
export function takeReservation(seal: Id<"seal">): boolean {
  const [id, until] = localStorage.getItem(RESERVATION_KEY)?.split(" ") ?? [];
  if (id !== idToText("seal", seal)) return false;
  localStorage.removeItem(RESERVATION_KEY);
  return Date.now() < Number(until);
}
