import { MessageSquare } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { MAKER_CONTACT } from "../identity/slots.ts";

export const messagesDomain: Domain = {
  name: "messages",
  routes: { "/messages": async () => (await import("./messages-page.tsx")).MessagesPage },
  destinations: [
    {
      href: "/messages",
      label: "Messages",
      icon: MessageSquare,
      menu: ["Account", 30],
      shownTo: ["participant"],
    },
  ],
  sections: [MAKER_CONTACT.section(async () => (await import("./conversation.tsx")).MakerEnquiry)],
};
