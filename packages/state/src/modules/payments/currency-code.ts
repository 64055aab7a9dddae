import { text, where } from "@touchmark/core";

/** A currency code has 1 to 12 uppercase letters and digits, with dots and hyphens allowed inside. */
const CODE = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const CODE_BYTES_MAX = 12;

export const currencyCode = where(text(1, CODE_BYTES_MAX), (code) => CODE.test(code));
