import { useEffect, useMemo, useState } from "preact/hooks";

type Resolved<T> =
  { readonly status: "done"; readonly value: T } | { readonly status: "failed"; readonly error: unknown };

function settle<T>(promise: Promise<T>): Promise<Resolved<T>> {
  return promise.then(
    (value) => ({ status: "done", value }),
    (error: unknown) => ({ status: "failed", error }),
  );
}

/** The outcome of `load` for the current inputs. Undefined while it runs. */
export function useResolved<T>(load: () => Promise<T>, inputs: readonly unknown[]): Resolved<T> | undefined {
  // The effect runs a frame later, which is too late to handle a rejection.
  const promise = useMemo(() => settle(load()), inputs);
  const [latest, setLatest] = useState<{ readonly promise: unknown; readonly state: Resolved<T> }>();
  useEffect(() => {
    let isCurrent = true;
    void promise.then((state) => {
      if (isCurrent) setLatest({ promise, state });
    });
    return () => {
      isCurrent = false;
    };
  }, [promise]);
  return latest?.promise === promise ? latest.state : undefined;
}
