import { perCatalog, type RefusalCode } from "../records/catalog.ts";

/** The codes that any operation can refuse with, without listing them in `codes`. */
export const commonCodes = perCatalog(({ refusals }): readonly RefusalCode[] => [
  "CLOSED",
  ...refusals.filter(({ number }) => number >= 20 && number < 100).map((it) => it.code),
]);

/** Details are hashed into the receipt, so keep them short. Pass ids and digests as bytes. */
export type RefusalDetails = Readonly<Record<string, string | number | bigint | boolean | Uint8Array>>;

const NO_DETAILS: RefusalDetails = Object.freeze({});

/**
 * Thrown by `refuse` and `check`, and turned into a receipt by the engine (L-6). It does not extend Error,
 * because capturing a stack trace is too slow for the hot path.
 */
export class Refusal {
  readonly code: RefusalCode;
  readonly data: RefusalDetails;

  constructor(code: RefusalCode, data: RefusalDetails) {
    this.code = code;
    this.data = data;
  }
}

/** Refuses the operation. The whole transaction is rolled back and its receipt records the code. */
export function refuse(code: RefusalCode, data: RefusalDetails = NO_DETAILS): never {
  throw new Refusal(code, data);
}

export function check(
  condition: boolean,
  code: RefusalCode,
  data: RefusalDetails = NO_DETAILS,
): asserts condition {
  if (!condition) refuse(code, data);
}

/** Runs `run` and returns its refusal, if any. Any other exception propagates (L-50). */
export function catchRefusal(run: () => void): Refusal | undefined {
  try {
    run();
    return undefined;
  } catch (thrown) {
    if (thrown instanceof Refusal) return thrown;
    throw thrown;
  }
}
