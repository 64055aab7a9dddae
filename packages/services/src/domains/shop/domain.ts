import type { Domain } from "../domain.ts";
import { SHOP_INBOX } from "./inbox.ts";

export const shopDomain: Domain = { name: "shop", inbox: SHOP_INBOX };
