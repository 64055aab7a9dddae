import { type Authenticity, isTap } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { Nfc } from "lucide-preact";
import { tagPageOf, tapInAddress } from "../network/tap-address.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Note } from "./result.tsx";

interface TapNoteProps {
  readonly seal: Id<"seal">;
  readonly authenticity: Authenticity;
}

/** N-613: says what the tap that opened this page shows, and what to do next. */
export function TapNote({ seal, authenticity }: TapNoteProps) {
  const { result, challenge, isPresent, sealRecord } = authenticity;
  const url = tapInAddress();
  if (url === undefined) return null;
  if (isPresent && isTap(challenge)) {
    return (
      <Note icon={Nfc} title="Fresh tap">
        This unit's tag produced this link, and you are the first to use it. If you did not tap the item
        yourself, it says nothing about the item. Did you order it?{" "}
        <a href={tagPageOf(seal)}>Confirm receipt</a>.
      </Note>
    );
  }
  if (result !== "unverified") return null;
  if (challenge === undefined && sealRecord?.status === "BOUND") {
    const action = <ButtonLink href={tagPageOf(seal, url)}>Activate the seal</ButtonLink>;
    return (
      <Note icon={Nfc} title="This seal is new" action={action}>
        An inspector or the buyer can use this tap to confirm that the tag is on this unit.
      </Note>
    );
  }
  if (challenge === undefined || isTap(challenge)) return null;
  return (
    <Note icon={Nfc} title="Tap the tag again">
      {challenge.kind === "replayed"
        ? "A link works once, so reloading or sharing it gives this result. If a new tap does too, the tag is a copy."
        : "The tag's verifier or the ledger may be unavailable. Until a tap is confirmed, the item is not checked."}
    </Note>
  );
}
