import { setImmediate } from "node:timers/promises";
import { Window } from "happy-dom";
import { h, render } from "preact";
import { useState } from "preact/hooks";
import { expect, onTestFinished, test, vi } from "vitest";
import { Form } from "../../src/ui/forms/form.tsx";
import { QuantityField } from "../../src/ui/forms/unit-fields.tsx";

test("a form that is submitted before the unit of its goods has been read waits for that unit", async () => {
  const window = new Window();
  vi.stubGlobal("document", window.document);
  onTestFinished(() => void vi.unstubAllGlobals());
  const submitted = Promise.withResolvers<string>();
  function Correction({ usualUnit }: { readonly usualUnit: string | undefined }) {
    const [value, onChange] = useState("0.5");
    const field = { label: "Quantity", value, onChange, isMeasured: false };
    const children = h(QuantityField, { ...field, usualUnit, isReadingUnit: usualUnit === undefined });
    return h(Form, { onSubmit: () => submitted.resolve(value), children });
  }
  const { body } = window.document;
  render(h(Correction, { usualUnit: undefined }), body);
  body.querySelector("form")?.dispatchEvent(new window.Event("submit"));
  await setImmediate();
  render(h(Correction, { usualUnit: "kg" }), body);
  expect(await submitted.promise).toBe("0.5kg");
});
