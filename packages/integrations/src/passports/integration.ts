import type { Integration } from "../server/integration.ts";
import { readPassportsConfig } from "./config.ts";
import { PassportDocuments } from "./documents.ts";
import { Resolver } from "./resolver.ts";

/** The GS1 Digital Link resolver, and the passport documents that it links to. All its routes are public. */
export const passports: Integration = {
  name: "passports",
  scopes: {},
  isReplicated: true,
  configure(section, settings) {
    const config = readPassportsConfig(section, settings);
    return async (server) => {
      const documents = new PassportDocuments(server, config);
      await documents.addRoutes();
      new Resolver(server, config, documents).addRoutes();
    };
  },
};
