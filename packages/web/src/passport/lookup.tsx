import { parseDisclosureId, parsePassportSubject } from "@touchmark/client/light";
import { digitalLinkIn } from "@touchmark/client/text";
import { digitalLinkPath } from "@touchmark/standards";
import { useState } from "preact/hooks";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Notice } from "../ui/notice.tsx";

/** Shown when the address has no valid id. `given` is what the address had instead. */
export function IdLookup({
  given,
  onOpen,
}: {
  readonly given: string;
  /** Gets an id, or the path of a Digital Link, which starts with a slash. */
  readonly onOpen: (id: string) => void;
}) {
  const [text, setText] = useState("");
  const [error, setError] = useState<string>();
  const submit = (): void => {
    const id = text.trim().split(/[/#]/).at(-1) ?? "";
    const gtin = digitalLinkIn(text);
    if (gtin !== undefined) onOpen(digitalLinkPath(gtin));
    else if (parsePassportSubject(id) !== undefined || parseDisclosureId(id) !== undefined) onOpen(id);
    else setError("This is not the id of a unit, a seal or a disclosure. Check it for typing errors.");
  };
  return (
    <Card>
      <h1>Check a product</h1>
      {given !== "" && (
        <Notice tone="warning" title="Not verified: this link has no valid id">
          Scan the QR code on the product again, or enter its id.
        </Notice>
      )}
      <Form submitLabel="Open the passport" onSubmit={submit}>
        <TextField
          label="Unit or seal id"
          hint="It starts with unit1, piece1, lot1 or seal1, or with dscl1 for a private channel's record. You can also paste a passport's link or a GS1 Digital Link."
          value={text}
          onChange={setText}
          error={error}
        />
      </Form>
    </Card>
  );
}
