/** The address of a registrar's or an issuer's integration server (I-25). */
import { InputError, op } from "@touchmark/client";
import { isServerUrl } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { serverOf } from "../../records/servers.ts";

function parseServerUrl(text: string): string {
  const url = text.toLowerCase().replace(/\/$/, "");
  if (isServerUrl(url)) return url;
  throw new InputError(
    `invalid server address ${JSON.stringify(text)}`,
    "Use an https:// address without a path, such as https://registrar.example.org.",
  );
}

export const setServer = task({
  name: "participant.set-server",
  operations: ["participant.setServer"],
  audience: ["registrar", "issuer"],
  title: "Publish your server's address",
  summary: "Publish the address of a registrar's or an issuer's integration server",
  examples: ["https://registrar.example.org --as registrar"],
  input: {
    url: field
      .parsed("Address", "The server's public-url. Leave it out to remove the address", {
        argument: "url",
        parse: parseServerUrl,
      })
      .optional()
      .positional(),
  },
  initial: {
    isEdit: true,
    together: ["url"],
    read: async (client) => ({ url: await serverOf(client, await client.me()) }),
  },
  execute: (_, { url }, run) => run.submitOnly(() => op("participant.setServer", { url })),
  report: "Saved the address of your server.",
});
