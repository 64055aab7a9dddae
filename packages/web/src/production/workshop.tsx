import type { ComponentChildren } from "preact";
import type { Me } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { Page } from "../ui/page.tsx";
import { Tabs } from "../ui/tabs.tsx";

const TABS = [
  { href: "/workshop", label: "Machines" },
  { href: "/workshop/materials", label: "Materials" },
  { href: "/workshop/seals", label: "Seals" },
  { href: "/workshop/offers", label: "Offers" },
  { href: "/workshop/jobs", label: "Jobs" },
];

/** The frame of the workshop's pages. */
export function Workshop({ children }: { readonly children: (me: Me) => ComponentChildren }) {
  return (
    <Page title="Workshop" description="Your equipment, stock, prices and jobs.">
      <Tabs label="Workshop" tabs={TABS} />
      <SignedIn to="see your workshop">{children}</SignedIn>
    </Page>
  );
}
