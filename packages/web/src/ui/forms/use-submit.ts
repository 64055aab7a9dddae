import { useState } from "preact/hooks";

interface Submission {
  readonly submit: () => Promise<void>;
  readonly isBusy: boolean;
  /** What the last attempt threw. */
  readonly error: unknown;
}

/** The state of a form whose work takes time but signs no transaction. */
export function useSubmit(work: () => Promise<unknown>): Submission {
  const [state, setState] = useState<Omit<Submission, "submit">>({ isBusy: false, error: undefined });
  const submit = async (): Promise<void> => {
    if (state.isBusy) return;
    setState({ isBusy: true, error: undefined });
    const error = await work().then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    setState({ isBusy: false, error });
  };
  return { ...state, submit };
}
