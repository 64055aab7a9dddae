/** The field that names a supplier or a customer, whether or not it is a member. */

import { InputError } from "@touchmark/client";
import { OUTSIDE_SUFFIX } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { field } from "../fields/field.ts";
import { lookUpParticipant } from "../fields/records.ts";
import { participantName, resolveParticipant, unlessNotFound } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Field } from "../runtime/field.ts";
import { PARTNER_NAME_BYTES_MAX, PartnerList } from "./partner-list.ts";

/** A member's id, or the name of a partner outside the network. */
export type TradingPartner = Id<"acct"> | string;

export const MEMBER_SUFFIX = " (member)";
const OUTSIDE = "outside";
const NAME = field.text("Partner", undefined, { bytesMax: PARTNER_NAME_BYTES_MAX });

/** Anyone can register under the name of a company's customer, so neither kind of partner takes precedence. */
async function findMember(client: TaskClient, text: string): Promise<Id<"acct"> | undefined> {
  if (text.startsWith("acct1")) return await resolveParticipant(client, text);
  const member = await resolveParticipant(client, text).catch(unlessNotFound);
  if (member === undefined || !(await PartnerList.read(client)).has(text)) return member;
  throw new InputError(
    `a member and one of your outside partners are both named ${JSON.stringify(text)}`,
    `Write "${text}${MEMBER_SUFFIX}" or "${text}${OUTSIDE_SUFFIX}".`,
    "AMBIGUOUS",
  );
}

export function partnerField(
  label: string,
  hint = "A member, or a company outside the network",
): Field<TradingPartner> {
  return field.parsed<TradingPartner>(label, `${hint}. A new name adds an outside partner`, {
    control: { kind: "participant", role: undefined, acceptsOutside: true },
    argument: "partner",
    async parse(text, context) {
      if (text.endsWith(MEMBER_SUFFIX)) {
        return await lookUpParticipant(context, text.slice(0, -MEMBER_SUFFIX.length));
      }
      if (text.endsWith(OUTSIDE_SUFFIX)) {
        return await NAME.kind.parse([text.slice(0, -OUTSIDE_SUFFIX.length)], context);
      }
      // The answer is saved for a retry, so it omits the confidential name.
      const found = await context.lookUp(label, async () => {
        const member = await findMember(context.client, text);
        return member ? idToText("acct", member) : OUTSIDE;
      });
      return await (found === OUTSIDE ? NAME.kind.parse([text], context) : lookUpParticipant(context, found));
    },
    display: (it, { client }) => (typeof it === "string" ? it : participantName(client, it)),
  });
}
