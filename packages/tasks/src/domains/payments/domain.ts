import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  title: "Payments",
  prefixes: ["pay"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["currencies", "holds"],
  inbox: {
    "hold.post": { summary: "Release or return money on hold", departments: ["finance"], risk: "work" },
    "hold.honour": {
      summary: "Run your bank server to pay out a withdrawal, or refund it",
      commands: ["pay.hold.show"],
      departments: ["finance"],
      risk: "work",
    },
  } satisfies InboxTexts<"payments">,
};
