/** N-613: submits the tap in the page's address. The address itself proves nothing. */
import type { PassportSubject } from "@touchmark/client/light";
import { network } from "../network/network.ts";
import { tagPageOf, takeReservation, tapInAddress } from "../network/tap-address.ts";

/** A page that the browser only preloads must not use up the tap. */
async function untilVisible(): Promise<void> {
  while (document.visibilityState !== "visible") {
    await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
  }
}

export async function withOwnTap(subject: PassportSubject | undefined): Promise<PassportSubject | undefined> {
  // A new fragment does not load the page again, which would leave the earlier result on display.
  addEventListener("hashchange", () => tapInAddress() !== undefined && location.reload());
  const url = tapInAddress();
  if (url === undefined || subject === undefined || !("seal" in subject)) return subject;
  const { seal } = subject;
  await untilVisible();
  if (takeReservation(seal)) {
    location.replace(tagPageOf(seal, url));
    return { seal };
  }
  const { challengeOfTap } = await import("./check-tap.ts");
  const challenge = await challengeOfTap(network().trusted, seal, url);
  return challenge === undefined ? { seal } : { seal, challenge };
}
