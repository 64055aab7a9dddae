import { NodeError } from "../runtime/errors.ts";

/** N-102: what can wait isn't signed while the signer is away, and is tried again; the loop notices by itself. */
export function signedOrNot(sign: () => Uint8Array): Uint8Array | undefined {
  try {
    return sign();
  } catch (error) {
    if (error instanceof NodeError) return undefined;
    throw error;
  }
}
