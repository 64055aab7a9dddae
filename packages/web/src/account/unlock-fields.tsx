import { useState } from "preact/hooks";
import { Button } from "../ui/button.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import type { UnlockMethods } from "./stored-keys.ts";

/** The part of a form that unlocks the participant key. Without a `passphrase`, the passkey unlocks it. */
export function useUnlockFields(methods: UnlockMethods | undefined, hint?: string) {
  const [text, setText] = useState("");
  const [prefersPassphrase, setPrefersPassphrase] = useState(false);
  const usesPasskey = methods?.hasPasskey === true && !prefersPassphrase;
  const fields = usesPasskey ? (
    <div class="row-between">
      <p class="muted small">Your device will ask for your passkey. {hint}</p>
      {methods.hasPassphrase && (
        <Button small variant="quiet" onClick={() => setPrefersPassphrase(true)}>
          Use the passphrase
        </Button>
      )}
    </div>
  ) : (
    methods && (
      <TextField
        label="Passphrase"
        type="password"
        autoComplete="current-password"
        required
        value={text}
        onChange={setText}
        hint={hint}
      />
    )
  );
  return { fields, passphrase: usesPasskey ? undefined : text };
}
