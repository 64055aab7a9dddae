import { rateCards } from "@touchmark/state";
import { Calculator, UploadCloud } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { DESIGN_BUYING, STOREFRONT } from "../designs/slots.ts";
import { MAKER_SUMMARY } from "../identity/slots.ts";
import { ORDER_FRAME } from "../trade/slots.ts";

export const shopDomain: Domain = {
  name: "shop",
  routes: {
    "/workshop/rate-card": async () => (await import("./purchases/rate-cards-page.tsx")).RateCardsPage,
    "/workshop/rate-card/:card": async () => (await import("./purchases/rate-card-form.tsx")).RateCardPage,
    "/upload": async () => (await import("./upload-page.tsx")).UploadPage,
    "/checkout/saved": async () => (await import("./saved-checkout-page.tsx")).SavedCheckoutPage,
    "/checkout": async () => (await import("./checkout-page.tsx")).CheckoutPage,
  },
  destinations: [
    {
      href: "/upload",
      label: "Upload for a price",
      icon: UploadCloud,
      menu: ["Main", 30],
      shownTo: ["visitor"],
      isPublic: true,
      isProminent: true,
    },
    {
      href: "/workshop/rate-card",
      label: "Rate card",
      icon: Calculator,
      menu: ["Work", 40],
      shownTo: ["maker"],
      usedWith: [rateCards],
    },
  ],
  inboxLinks: { "shop.checkout": () => "/checkout/saved" },
  sections: [
    STOREFRONT.section(async () => (await import("./storefront.tsx")).storefront),
    DESIGN_BUYING.section(async () => (await import("./design-buying.tsx")).DesignBuying),
    ORDER_FRAME.section(async () => (await import("./purchases/purchase-page.tsx")).purchaseFrame),
    MAKER_SUMMARY.section(async () => (await import("./reviews/maker-reviews.tsx")).MakerReviews),
  ],
};
