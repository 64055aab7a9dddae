/** OP-5: the ledger records a reversed outside despatch as a return. Only the start of its reason differs. */
export const REVERSAL_PREFIX = "Reversed: ";
