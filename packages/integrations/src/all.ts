import { bankTransfers } from "./bank/integration.ts";
import { epcis } from "./epcis/integration.ts";
import { invoices } from "./invoices/integration.ts";
import { journal } from "./journal/integration.ts";
import { ntag } from "./ntag/integration.ts";
import { openapi } from "./openapi/integration.ts";
import { passports } from "./passports/integration.ts";
import { registrar } from "./registrar/integration.ts";
import type { Integration } from "./server/integration.ts";
import { tasks } from "./tasks/integration.ts";
import { web } from "./web/integration.ts";
import { webhooks } from "./webhooks/integration.ts";

/** The features of the integration server. */
export const INTEGRATIONS: readonly Integration[] = [
  bankTransfers,
  epcis,
  invoices,
  journal,
  ntag,
  openapi,
  passports,
  registrar,
  tasks,
  web,
  webhooks,
];
