/** The messages between a `WorkerPool` and its workers. */
import { ApiError, ClientError, InputError, TransactionError } from "@touchmark/client";
import { HttpError } from "../server/http-error.ts";

/** Functions by name. Their arguments and results must survive structured cloning. */
export type Jobs<Self> = { readonly [Name in keyof Self]: (...args: never[]) => unknown };

export interface JobRequest {
  readonly name: string;
  readonly args: readonly unknown[];
}

/** Cloning would drop the class and the fields of an error. */
interface SerializedError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
}

export type JobOutcome = { readonly result: Uint8Array } | { readonly error: SerializedError };
export type JobResponse = JobOutcome & { readonly residentBytes: number };

/** A running job calls one of the services that the server has given to it. */
export interface ServiceCall extends JobRequest {
  readonly callId: number;
}

export type ServiceReply = { readonly callId: number } & (
  | { readonly value: unknown }
  | { readonly error: SerializedError }
);

export async function invoke(functions: object, { name, args }: JobRequest): Promise<unknown> {
  return await Reflect.apply(Reflect.get(functions, name), functions, args);
}

/** Ends a worker whose job has used its CPU time. Unlike SIGXCPU, it writes no core dump. */
export const CPU_LIMIT_SIGNAL = "SIGVTALRM";

const TOO_COMPLEX = "TOO_COMPLEX";

/** Whether a job has exceeded a limit. */
export function isTooComplex(error: unknown): boolean {
  return error instanceof HttpError && error.code === TOO_COMPLEX;
}

export function tooComplex(problem: string): HttpError {
  const advice = "Split or simplify the file, or add filters to the query.";
  return new HttpError(413, TOO_COMPLEX, `The file or query ${problem}. ${advice}`);
}

const ERROR_CLASSES = new Map(
  Object.entries({ HttpError, InputError, ClientError, ApiError, TransactionError, SyntaxError }),
);

export function serializeError(thrown: unknown): SerializedError {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  return { ...error, name: error.name, message: error.message, stack: error.stack };
}

export function deserializeError(fields: SerializedError): Error {
  const { prototype } = ERROR_CLASSES.get(fields.name) ?? Error;
  return Object.assign(Object.setPrototypeOf(new Error(fields.message), prototype), fields);
}
