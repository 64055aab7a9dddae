import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Time } from "../ui/time.tsx";
import type { Site } from "./site.ts";
import type { OpenedPassport } from "./use-passport.ts";

/** Says what the reader still has to trust. */
export function Trust({ site, passport }: { readonly site: Site; readonly passport: OpenedPassport }) {
  const { authenticity, api, product } = passport;
  const { height, time } = authenticity;
  return (
    <Card title="How far you can trust this page">
      <div class="columns small trust">
        <div class="stack-tight">
          <p>
            Your browser checks every record against the signatures of the network's validators. This proves
            who recorded a statement and when. It does not prove that the statement is true.
          </p>
          <SiteTrust site={site} />
        </div>
        <Details
          items={[
            ["Network", <code>{site.trusted.chainId}</code>],
            ["Records from", api === undefined ? "A proof file" : new URL(api.url).host],
            ["Verified at", product && height !== undefined && `Block ${height.toLocaleString("en-GB")}`],
            ["No older than", product && time !== undefined && <Time value={time} />],
          ]}
        />
      </div>
    </Card>
  );
}

export function SiteTrust({ site }: { readonly site: Site }) {
  return site.kind === "node" ? (
    <p>
      <strong>This page and its list of validators came from {location.host}.</strong> A dishonest server can
      send a page that lies. If you do not trust this address, use the static passport of the brand or a
      certifier that you trust.
    </p>
  ) : (
    <p>
      <strong>The network's validators are built into this page,</strong> so a node or a proof file cannot
      forge a record. You rely only on the website or person that gave you this page.
    </p>
  );
}
