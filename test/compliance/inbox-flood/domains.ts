import type { InboxAction } from "@touchmark/api";
import { CHANNELS_DEADLINES } from "../channels/inbox-deadlines.ts";
import { CONTRACTS_DEADLINES, HOSTILE_CONTRACT_OFFER } from "../contracts/inbox-deadlines.ts";
import { FINANCE_DEADLINES, HOSTILE_ADVANCE_REQUEST } from "../finance/inbox-deadlines.ts";
import { REMANUFACTURE_DEADLINES } from "../remanufacture/inbox-deadlines.ts";
import { REWARDS_DEADLINES } from "../rewards/inbox-deadlines.ts";
import { SHOP_DEADLINES } from "../shop/inbox-deadlines.ts";
import type { Deadlines } from "./cases.ts";
import { REQUIRED_DEADLINES, REQUIRED_TEMPLATES } from "./required-domains.ts";

export const DEADLINES: Deadlines<InboxAction> = {
  ...REQUIRED_DEADLINES,
  ...SHOP_DEADLINES,
  ...FINANCE_DEADLINES,
  ...CONTRACTS_DEADLINES,
  ...REMANUFACTURE_DEADLINES,
  ...REWARDS_DEADLINES,
  ...CHANNELS_DEADLINES,
};

export const TEMPLATES = [...REQUIRED_TEMPLATES, HOSTILE_ADVANCE_REQUEST, HOSTILE_CONTRACT_OFFER];
