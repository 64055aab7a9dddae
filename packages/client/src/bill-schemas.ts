/** The API's responses about bills of materials and sub-orders. They are not proven. */
import { idSchema, integer, list, tuple } from "@touchmark/core";
import { BILL_PARTS_MAX, SUB_ORDERS_MAX, subOrder } from "@touchmark/state";
import { pageOf } from "./api-schemas.ts";

const billLine = tuple({ version: idSchema("vers"), qty: integer(1, BILL_PARTS_MAX) });

export const billResponse = tuple({ items: list(billLine, 0, BILL_PARTS_MAX) });
/** `version` is an assembly, and `qty` the number of the part in each of its units. */
export const assembliesResponse = pageOf(billLine);
export const subOrdersResponse = tuple({ items: list(subOrder, 0, SUB_ORDERS_MAX) });
