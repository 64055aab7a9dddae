import { searchDesigns } from "@touchmark/api";
import { useMe } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import { isEnabled } from "../../declarations/registry.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { Loading } from "../../ui/states.tsx";
import { CataloguePage } from "./catalogue-page.tsx";

type Start = readonly [title: string, text: string, button: string, href: string];

const CHECK: Start = [
  "Check a product",
  "See who made it, and whether it is recalled.",
  "Check a label",
  "/p/",
];
const FOR_VISITORS: readonly Start[] = [
  ["Work for your company", "Manage parts, stock, orders and deliveries.", "Open your workspace", "/home"],
  ["Join the network", "Trade with your suppliers and customers here.", "Create an account", "/join"],
  CHECK,
];
const FOR_MEMBERS: readonly Start[] = [
  [
    "Today's work",
    "See the orders, deliveries and invoices that wait for you.",
    "Open your home page",
    "/home",
  ],
  CHECK,
];

function Starts() {
  const me = useMe();
  if (me?.roles.some((it) => it === "maker" || it === "supplier")) return <Redirect to="/home" />;
  const starts = me ? FOR_MEMBERS : FOR_VISITORS;
  return (
    <Page
      title="Welcome"
      description="Trace parts and batches from supplier to customer. Published designs will also appear here."
      actions={me?.roles.includes("designer") && <ButtonLink href="/publish">Publish a design</ButtonLink>}
    >
      <div class="columns">
        {starts.map(([title, text, button, href]) => (
          <Card key={href} title={title} description={text}>
            <div class="row">
              <ButtonLink href={href}>{button}</ButtonLink>
            </div>
          </Card>
        ))}
      </div>
    </Page>
  );
}

/** A network without a shop may never publish a design, and its first page would be an empty catalogue. */
export function StartPage() {
  const hasShop = isEnabled("shop");
  const isEmpty = useRead(
    async ({ api }) => !hasShop && (await api.call(searchDesigns, { limit: 1 })).items.length === 0,
    [hasShop],
  );
  if (!hasShop && isEmpty.status === "loading") return <Loading />;
  return valueOfLoad(isEmpty) ? <Starts /> : <CataloguePage />;
}
