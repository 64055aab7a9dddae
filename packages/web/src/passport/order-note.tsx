import { isTap } from "@touchmark/client/light";
import { LogIn } from "lucide-preact";
import { saveOwnScan } from "../network/own-scan.ts";
import { tagPageOf } from "../network/tap-address.ts";
import type { ProductProps } from "./documents.tsx";
import { Note } from "./result.tsx";

/** N-161: the public passport has no viewer, so it sends the parties to an open order to the app. */
export function OrderNote({ site, passport: { subject, authenticity } }: Omit<ProductProps, "product">) {
  const { unit, challenge } = authenticity;
  if (site.partyHrefOf === undefined || unit === undefined) return null;
  const seal = "seal" in subject ? subject.seal : undefined;
  return (
    <Note icon={LogIn} title="Did you order this item?">
      An order pays the designer when it settles.{" "}
      <a
        href={site.partyHrefOf(seal ? { seal } : { unit })}
        onClick={() => seal && saveOwnScan(seal, authenticity)}
      >
        Check it with your account
      </a>
      {seal && isTap(challenge) && (
        <>
          , or <a href={tagPageOf(seal)}>confirm receipt</a>
        </>
      )}
      .
    </Note>
  );
}
