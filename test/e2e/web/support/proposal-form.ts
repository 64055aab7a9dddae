import type { Page } from "playwright-core";

/** Values by label. A label that ends in "…" is a list to choose from, and a buffer is a file. */
export type Values = Readonly<Record<string, string | Buffer>>;

export async function fillProposal(page: Page, kind: string, values: Values): Promise<void> {
  const form = page.getByRole("dialog");
  await form.getByLabel("Kind of proposal").selectOption({ label: kind });
  for (const [label, value] of Object.entries(values)) {
    const field = form.getByLabel(label.replace("…", ""), { exact: true });
    if (typeof value !== "string")
      await field.setInputFiles({ name: "file.txt", mimeType: "text/plain", buffer: value });
    else if (label.endsWith("…")) await field.selectOption({ label: value });
    else await field.fill(value);
  }
}
