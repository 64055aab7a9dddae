import { binary, list, txidSchema } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";

/** How many transactions one bundle, request or answer has. */
export const BUNDLE_MAX = 512;

/** S-2 (c): transactions that their sender has checked, as clients signed them. */
export const bundle = list(binary(1, TRANSACTION_BYTES_MAX), 0, BUNDLE_MAX);

/** S-2 (d): whose content is asked for; the answer is a bundle of those that are there. */
export const contentAsk = list(txidSchema, 1, BUNDLE_MAX);
