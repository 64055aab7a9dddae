/**
 * Hands the outcome of a chip challenge from the app to the passport. It travels in this tab's session
 * storage and not in the URL, so a link or QR code cannot claim that a chip answered.
 */
import {
  type Authenticity,
  type ChipChallenge,
  isTap,
  type PassportSubject,
  parsePassportSubject,
} from "@touchmark/client/light";
import { type Id, idToText } from "@touchmark/core";

const FAILED = "failed";
const TAP_SUFFIX = " tap";

function keyOf(seal: Id<"seal">): string {
  return `touchmark.scan.${idToText("seal", seal)}`;
}

/** Takes the result of `checkSeal`. */
export function saveOwnScan(seal: Id<"seal">, { challenge }: Pick<Authenticity, "challenge">): void {
  if (challenge === undefined) return;
  const suffix = isTap(challenge) ? TAP_SUFFIX : "";
  sessionStorage.setItem(
    keyOf(seal),
    challenge.kind === "executed" ? `${challenge.height}${suffix}` : FAILED,
  );
}

/** Returns the challenge only once, because the next visit may be for another item with a copied code. */
function takeOwnScan(seal: Id<"seal">): ChipChallenge | undefined {
  const stored = sessionStorage.getItem(keyOf(seal));
  if (stored === null) return undefined;
  sessionStorage.removeItem(keyOf(seal));
  if (stored === FAILED) return { kind: "failed", detail: "the chip gave a wrong or late answer" };
  return {
    kind: "executed",
    height: Number.parseInt(stored, 10),
    ...(stored.endsWith(TAP_SUFFIX) && { isTap: true }),
  };
}

/** Parses the id in a passport's address, and adds this tab's challenge of that seal. */
export function subjectWithOwnScan(text: string): PassportSubject | undefined {
  const subject = parsePassportSubject(text);
  if (subject === undefined || !("seal" in subject)) return subject;
  const challenge = takeOwnScan(subject.seal);
  return challenge === undefined ? subject : { ...subject, challenge };
}
