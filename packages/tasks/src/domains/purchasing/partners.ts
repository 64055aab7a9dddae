/** A company's private list of suppliers and customers outside the network. */
import { InputError } from "@touchmark/client";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import {
  PARTNER_CONTACT_BYTES_MAX,
  PARTNER_NAME_BYTES_MAX,
  PartnerList,
} from "../../shared/files/partner-list.ts";

const NAME = { bytesMax: PARTNER_NAME_BYTES_MAX };

export const setPartner = task({
  name: "purchase.partner.set",
  operations: ["partner.record"],
  audience: ["designer", "maker", "supplier"],
  title: "Add or change a partner",
  summary: "Record a supplier or customer that is not a member",
  details: "The name and the contact details are encrypted for your company and its staff.",
  examples: ['"Nord Pumps" --contact "quality@nord.example" --as mia'],
  input: {
    partner: field.text("Partner", "Its name", NAME).positional(),
    contact: field
      .text("Contact details", "Its address, for orders, delivery notes and recall notices", {
        bytesMax: PARTNER_CONTACT_BYTES_MAX,
      })
      .optional(),
    rename: field.text("New name", "Replaces the name in all your records", NAME).optional(),
  },
  initial: {
    from: "partner",
    isEdit: true,
    async read(client, name) {
      const partner = (await PartnerList.read(client)).find(name);
      return partner === undefined ? {} : { contact: partner.contact, rename: partner.name };
    },
  },
  execute: (client, { partner: name, contact, rename }, run) =>
    run.submitOnly(async () => {
      const list = await PartnerList.read(client);
      const partner = list.findOrAdd(name);
      if (rename !== undefined && (list.find(rename) ?? partner) !== partner) {
        throw new InputError(
          `another partner is named ${JSON.stringify(rename)}`,
          "Choose another name.",
          "DUPLICATE",
        );
      }
      list.change({ ...partner, name: rename ?? partner.name, contact: contact ?? partner.contact });
      return await list.changes();
    }),
  report: ({ input }) => `Saved the outside partner ${input.rename ?? input.partner}.`,
});

export const sharePartners = task({
  name: "purchase.partner.share",
  operations: ["partner.record"],
  audience: ["designer", "maker", "supplier"],
  title: "Share partners with staff",
  summary: "Let your staff and your server read your partners' names",
  details: "Appointing staff and adding a partner do the same. Use this after a key has changed.",
  examples: ["--as mia"],
  input: {
    people: field
      .participant("People", "Needed only if you have more than 100 staff")
      .list()
      .optional()
      .flag("with"),
    newKey: field.flag("New key", "If you cannot decrypt the list, replace its key and lose the names"),
  },
  execute: (client, { people, newKey }, run) =>
    run.submitOnly(async () => {
      const list = await PartnerList.read(client);
      const readers = people && [await client.me(), ...people];
      return newKey ? await list.sharingNewKey(readers) : await list.sharing(readers);
    }),
  report: "Shared your list of outside partners.",
});
