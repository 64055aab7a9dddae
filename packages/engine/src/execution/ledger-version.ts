/** L-18, L-1024: the one ledger version that this release runs. A release that changes a rule raises it by one. */
export const LEDGER_VERSION = 3;
