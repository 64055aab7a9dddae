/** Reads with the participant's client. A read runs again when the participant or one of `inputs` changes. */
import type { TaskClient } from "@touchmark/tasks";
import { type Load, useLoad } from "../network/use-load.ts";
import { Loaded, type LoadedProps } from "../ui/states.tsx";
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

interface ReadProps<T> extends Omit<LoadedProps<T>, "load"> {
  readonly read: Reader<T>;
  readonly inputs?: readonly unknown[];
  readonly live?: boolean;
}

/** Reads a value and renders it, or its loading or error state. Only a change of `inputs` replaces `read`. */
export function Read<T>({ read, inputs, live, ...props }: ReadProps<T>) {
  return <Loaded {...props} load={useRead(read, inputs, live)} />;
}
