/** Reads with the participant's client. A read runs again when the participant or one of `inputs` changes. */
import type { TaskClient } from "@touchmark/tasks";
import { type Load, useLoad } from "../network/use-load.ts";
import { useClient } from "./account.ts";

type Reader<T> = (client: TaskClient) => Promise<T>;

export function useRead<T>(read: Reader<T>, inputs: readonly unknown[] = [], live = false): Load<T> {
  const client = useClient();
  return useLoad(() => read(client), [client, ...inputs], { live });
}

/** Also reads again after each new block. */
export function useLiveRead<T>(read: Reader<T>, inputs: readonly unknown[] = []): Load<T> {
  return useRead(read, inputs, true);
}
