/** The devnet failed to start, one of its nodes exited, or a demo got an unexpected result. */
export class DevnetError extends Error {
  override readonly name = "DevnetError";
  readonly code: string;
  /** What to do next. */
  readonly advice: string;

  constructor(code: string, message: string, advice: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
    this.advice = advice;
  }
}
