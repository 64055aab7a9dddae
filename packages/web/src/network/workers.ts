/** TypeScript does not declare Trusted Types. `Worker` accepts the policy's result in place of a string. */
declare const trustedTypes:
  | { createPolicy(name: string, rules: { createScriptURL(): string }): { createScriptURL(url: ""): string } }
  | undefined;

/** The page may create only these policies, and each only once. A policy yields no other URL. */
export function workerFactory(name: "model-worker" | "barcode-worker", url: string): () => Worker {
  const policy =
    typeof trustedTypes === "undefined"
      ? undefined
      : trustedTypes.createPolicy(name, { createScriptURL: () => url });
  return () => new Worker(policy?.createScriptURL("") ?? url, { type: "module" });
}
