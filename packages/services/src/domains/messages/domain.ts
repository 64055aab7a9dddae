import type { Domain } from "../domain.ts";

export const messagesDomain: Domain = {
  name: "messages",
  routes: async () => (await import("./routes.ts")).MESSAGE_ROUTES,
};
