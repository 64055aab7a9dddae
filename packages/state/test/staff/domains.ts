import { financeStaff } from "../modules/finance/staff.ts";
import { remanufactureStaff } from "../modules/remanufacture/staff.ts";
import { shopStaff } from "../modules/shop/staff.ts";
import type { StaffDomain } from "./domain.ts";

export const STAFF_DOMAINS: readonly StaffDomain[] = [financeStaff, remanufactureStaff, shopStaff];
