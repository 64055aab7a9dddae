import { InputError } from "@touchmark/client";

/** Replaces the advice of one kind of error, where the SDK's own names a CLI command. */
export async function withAdvice<T>(code: string, advice: string, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    throw error instanceof InputError && error.code === code
      ? new InputError(error.message, advice, code)
      : error;
  }
}

export function withDuplicateAdvice<T>(publishing: Promise<T>): Promise<T> {
  return withAdvice("DUPLICATE", "A file can be published only once. Choose another file.", publishing);
}
