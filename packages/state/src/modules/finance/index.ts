export { ADVANCE_ORDER_STATUSES } from "./advances.ts";
